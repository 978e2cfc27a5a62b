# SPDX-License-Identifier: Apache-2.0
"""A Kubernetes cluster of one node with real pods, for use inside confine.sh.

Pods reach the test's servers at ADDRESS, which belongs to a bridge in the private network. The
cluster has neither DNS nor kube-proxy, so Services do not work.
"""
import hashlib
import json
import os
import resource
import secrets
import subprocess
from pathlib import Path

from debian_root import roots
from platforms import run, succeeds, wait_until
from rig.stage import must

ADDRESS, POD_SUBNET = "10.88.0.1", "10.88.0.0/24"
SANDBOX_IMAGE = "docker.io/library/pause:local"
CONTROLLERS = "deployment,replicaset,job,garbagecollector,serviceaccount,disruption,nodelifecycle"
# The kubelet would change these settings for the whole machine, so it gets private files instead.
KERNEL_SETTINGS = {
    "vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1_000_000, "kernel/keys/root_maxbytes": 25_000_000}
CONTAINERD_CONFIG = f"""\
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{SANDBOX_IMAGE}"
restrict_oom_score_adj = true
disable_hugetlb_controller = true
cni = {{bin_dir = "/usr/lib/cni", conf_dir = "cni"}}
"""


class Node:
    def __init__(self, folder):
        must(os.environ.get("CONFINED"), "the cluster may run only inside confine.sh")
        self.folder, self.daemons = folder, {}
        folder.mkdir()
        os.environ.update(PATH=f"{roots().parent}/kubernetes/bin:{os.environ['PATH']}",
                          TALLY_CACHE=str(roots().parent), HOME=str(folder),
                          KUBECONFIG=str(folder / "kubeconfig"))
        self.isolate()
        self.start_runtime()

    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch(0o600)
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def spawn(self, program, *arguments):
        with (self.folder / f"{program}.log").open("w") as log:
            self.daemons[program] = subprocess.Popen([program, *arguments], cwd=self.folder,
                                                     stdout=log, stderr=log)

    def await_success(self, *command):
        def is_done():
            for program, process in self.daemons.items():
                must(process.poll() is None, f"{program} has stopped; see {program}.log")
            return succeeds(*command)
        wait_until(is_done, f"{command} does not succeed")

    def isolate(self):
        for name in ("var/lib", "var/log"):
            (self.folder / name).mkdir(parents=True)
            run("mount", "--bind", self.folder / name, f"/{name}")
        # An overlay keeps the contents of /opt visible, because Python may be installed there.
        upper, work = self.folder / "opt", self.folder / "opt-work"
        upper.mkdir()
        work.mkdir()
        run("mount", "-t", "overlay", "-o", f"lowerdir=/opt,upperdir={upper},workdir={work}",
            "overlay", "/opt")
        run("mount", "--make-rshared", "/")
        run("hostname", "node")
        for name, value in KERNEL_SETTINGS.items():
            run("mount", "--bind", self.write(name, value), f"/proc/sys/{name}")
        run("ip", "link", "add", "cni0", "type", "bridge")
        run("ip", "address", "add", f"{ADDRESS}/24", "dev", "cni0")
        run("ip", "link", "set", "cni0", "up")

    def start_runtime(self):
        self.write("cni/10.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [
            {"type": "bridge", "bridge": "cni0", "isGateway": True,
             "ipam": {"type": "host-local", "subnet": POD_SUBNET}}]})
        self.spawn("containerd", "--config", self.write("containerd.toml", CONTAINERD_CONFIG))
        self.await_success("ctr", "version")

    def import_image(self, root, *tags):
        """Imports a root file system as one layer. Its default command suits a pod's sandbox."""
        layer = self.folder / "layer.tar"
        run("tar", "-C", root, "--one-file-system", "--exclude=./var/*/apt", "-cf", layer, ".")
        with layer.open("rb") as file:
            digest = hashlib.file_digest(file, "sha256").hexdigest()
        self.write("config.json", {
            "architecture": run("dpkg", "--print-architecture").strip(), "os": "linux",
            "config": {"User": "65532:65532", "Env": ["PATH=/usr/sbin:/usr/bin"],
                       "Cmd": ["sh", "-c", "trap exit TERM; sleep infinity & wait"]},
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]}})
        self.write("manifest.json",
                   [{"Config": "config.json", "Layers": [layer.name], "RepoTags": tags}])
        run("tar", "-cf", "image.tar", "config.json", "manifest.json", layer.name, cwd=self.folder)
        run("ctr", "--namespace", "k8s.io", "images", "import", self.folder / "image.tar")

    def start_control_plane(self):
        token, key = secrets.token_hex(16), self.write("accounts.key", run("openssl", "genrsa"))
        server = {"server": f"https://{ADDRESS}:6443", "certificate-authority": "pki/apiserver.crt"}
        kubeconfig = self.write("kubeconfig", {
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "admin", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}]})
        self.spawn("etcd", "--data-dir", "etcd", "--unsafe-no-fsync")
        self.spawn("kube-apiserver", "--etcd-servers", "http://127.0.0.1:2379", "--cert-dir", "pki",
                   "--token-auth-file", self.write("tokens.csv", f"{token},admin,1,system:masters"),
                   "--bind-address", ADDRESS, "--advertise-address", ADDRESS,
                   "--service-cluster-ip-range", "10.96.0.0/24",
                   "--service-account-issuer", "local", "--service-account-key-file", key,
                   "--service-account-signing-key-file", key,
                   "--kubelet-preferred-address-types", "InternalIP")
        self.await_success("kubectl", "get", "--raw", "/readyz")
        options = ("--kubeconfig", kubeconfig, "--leader-elect=false", "--secure-port", "0")
        self.spawn("kube-controller-manager", *options, "--controllers", CONTROLLERS,
                   "--node-monitor-grace-period", "10m")
        self.spawn("kube-scheduler", *options)

    def start_kubelet(self):
        config = self.write("kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            "cgroupsPerQOS": False, "enforceNodeAllocatable": [],
            "failSwapOn": False, "failCgroupV1": False,
            "oomScoreAdj": int(Path("/proc/self/oom_score_adj").read_text()),
            "maxOpenFiles": resource.getrlimit(resource.RLIMIT_NOFILE)[1],
            "makeIPTablesUtilChains": False, "localStorageCapacityIsolation": False,
            "imageGCHighThresholdPercent": 100, "evictionHard": {"memory.available": "100Mi"},
            "resolvConf": "", "volumePluginDir": str(self.folder / "plugins")})
        self.spawn("kubelet", "--config", config, "--kubeconfig", os.environ["KUBECONFIG"],
                   "--node-ip", ADDRESS)
        self.await_success("kubectl", "wait", "--for", "condition=Ready", "node/node")
