# SPDX-License-Identifier: Apache-2.0
"""Local substitutes for the six base images and for the compilation, which need no registry.

They run the real servers, but share no files with the official images. All are based on the root
file system that `setup.sh standins` creates.
"""
import re
import shutil
from pathlib import Path

import yaml
from engine import CACHE, run
from rig import ROOT

BASE_ROOT = CACHE / "roots/stand-in"
# Kafka's own wrapper turns the KAFKA_ variables into properties, as in the official image.
START_KAFKA = """\
cd /opt/kafka
set -- jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx1g $KAFKA_LOG4J_OPTS -cp 'libs/*'
CLUSTER_ID=c3RhbmQtaW4tY2x1c3RlcQ "$@" kafka.docker.KafkaDockerWrapper setup \\
  --default-configs-dir defaults --mounted-configs-dir mounted --final-configs-dir config
exec "$@" kafka.Kafka config/server.properties
"""
DOCKERFILES = {
    "kafka": """
        COPY . /opt/kafka
        RUN cd /opt/kafka && install -d -o 1000 defaults mounted config /var/lib/kafka/data
        USER 1000:1000
        CMD ["sh", "/opt/kafka/start.sh"]""",
    # Like the official image, this one starts as root and then drops its privileges.
    "redis": """
        RUN install -d -o 999 /data
        WORKDIR /data
        ENTRYPOINT ["setpriv", "--reuid=999", "--regid=999", "--clear-groups"]""",
    "proxy": """
        RUN echo 'user www-data; error_log stderr; events {} http { include conf.d/*.conf; }' \
            >/etc/nginx/nginx.conf
        STOPSIGNAL SIGQUIT
        CMD ["nginx", "-g", "daemon off;"]""",
    "prometheus": """
        COPY prometheus /usr/bin/
        RUN install -d -o nobody /prometheus
        USER nobody
        ENTRYPOINT ["prometheus"]
        CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]""",
}
COPY_PACKAGES = """\
mkdir -p /out build/dist/bin
cp prebuilt/*.deb /out
install prebuilt/produce prebuilt/reader build/dist/bin
"""


def build_images(folder, release):
    """Each image gets the tags that the working tree and the release use."""
    builder, base = re.findall(r"^FROM (\S+:\S+)", (ROOT / "deploy/Dockerfile").read_text(), re.M)
    run("sh", "-c", 'tar -C "$0" -c . | docker import - "$1"', BASE_ROOT, base)
    run("docker", "tag", base, builder)
    for name in DOCKERFILES:
        (folder / name).mkdir(parents=True)
    shutil.copytree(Path(shutil.which("java")).resolve().parents[1], folder / "kafka/jre",
                    ignore=shutil.ignore_patterns("jmods", "docs", "legal", "man", "src.zip"),
                    ignore_dangling_symlinks=True)
    shutil.copytree(CACHE / "kafka/lib", folder / "kafka/libs")
    (folder / "kafka/start.sh").write_text(START_KAFKA)
    shutil.copy(CACHE / "prometheus/prometheus", folder / "prometheus")
    services, released = {}, {}
    for file in ("deploy/compose/production.yml", "docker-compose.yml"):
        services |= yaml.safe_load((ROOT / file).read_text().replace("!reset ", ""))["services"]
        released |= yaml.safe_load(run("git", "show", f"{release}:{file}", cwd=ROOT))["services"]
    for name, steps in DOCKERFILES.items():
        (folder / name / "Dockerfile").write_text(f"FROM {base}{steps}\n")
        run("docker", "build", "--tag", services[name]["image"],
            "--tag", (services | released)[name]["image"], folder / name)


def replace_compilation(tree, programs):
    """Makes the Dockerfile's first stage deliver these programs. The Dockerfile is unchanged."""
    content, prebuilt = tree / "content", tree / "prebuilt"
    prebuilt.mkdir()
    (content / "usr/bin").mkdir(parents=True)
    (content / "usr/lib").mkdir()
    for path in programs.glob("tally*"):
        if path.is_symlink():
            shutil.copy(path, content / "usr/bin", follow_symlinks=False)
        else:
            run("strip", "-o", content / "usr/bin" / path.name, path)
        for library in re.findall(r"=> /(\S+)", run("ldd", path)):
            if not (BASE_ROOT / library).exists():
                shutil.copy(Path("/", library), content / "usr/lib")
    for name in ("produce", "reader"):
        run("strip", "-o", prebuilt / name, programs / name)
    for package in ("tallyworks", "tallyworks-dashboard"):  # The second package is empty.
        (content / "DEBIAN").mkdir(parents=True)
        (content / "DEBIAN/control").write_text(
            f"Package: {package}\nVersion: 1\nArchitecture: all\nMaintainer: Tallyworks\n"
            "Description: programs under test\n")
        run("dpkg-deb", "-Znone", "--build", content, prebuilt / f"{package}_1.deb")
        shutil.rmtree(content)
    for script, body in (("setup/setup.sh", ""), ("debian/package.sh", COPY_PACKAGES)):
        (tree / "deploy" / script).write_text(f"#!/usr/bin/env bash\nset -e\n{body}")
