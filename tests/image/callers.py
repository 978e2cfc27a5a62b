# SPDX-License-Identifier: Apache-2.0
"""The users and sending systems of a production installation."""
import base64
import http.client
import json
import ssl
from contextlib import closing, suppress

from fixtures import ctl
from rig.stage import must

MONTH = ctl.DAY[:7]
FINANCE, SELLER = "finance@example.com", "seller@example.com"


class Caller:
    """Calls the proxy over TLS, with a login and password or with a token."""

    def __init__(self, checkout, secret, login=None):
        self.port = int(checkout.variables()["PORT_HTTPS"])
        self.tls = ssl.create_default_context(cafile=checkout.folder / "site/proxy/certificate.pem")
        basic = base64.b64encode(f"{login}:{secret}".encode()).decode()
        self.headers = {"Authorization": f"Basic {basic}" if login else f"Bearer {secret}",
                        "Content-Type": "application/json", "X-Requested-With": "tallyworks"}

    def request(self, path, body=None):
        """Bodies are chunked, as many webhook senders make them."""
        with closing(http.client.HTTPSConnection("127.0.0.1", self.port, context=self.tls,
                                                 timeout=300)) as connection:
            connection.request("POST" if body else "GET",
                               path if path.startswith("/") else f"/api/v1/{path}",
                               body and iter([json.dumps(body).encode()]), self.headers)
            response = connection.getresponse()
            return response.status, response.read().decode("utf-8-sig")

    def expect(self, status, path, body=None):
        received, text = self.request(path, body)
        must(received == status, f"{path}: {received}, not {status}: {text}")
        return text

    def retry_until(self, status, path, body=None, timeout_s=120):
        def succeeds():
            with suppress(ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
                return self.request(path, body)[0] == status
            return False
        ctl.eventually(succeeds, f"{path} does not return {status}", timeout_s)

    def confirm(self, path, body):
        preview = json.loads(self.expect(200, path, {**body, "dry_run": True}))
        self.expect(200, path, {**body, "dry_run": False, "digest": preview["digest"]})

    def payroll(self):
        return self.expect(200, f"payroll/{MONTH}/file?format=csv")


def sales(numbers):
    """Each sale of 1,000.00 earns 20.00."""
    return [event for number in numbers for event in (ctl.created(f"o-{number}", "p-1", 100000),
                                                      ctl.paid(f"o-{number}", "full", 100000))]


def check_access(checkout):
    checkout.manage("add-user", SELLER, "seller", fails=True)
    password = checkout.manage("add-user", SELLER, "seller", "--payee", "p-1")
    seller, stranger = Caller(checkout, password, SELLER), Caller(checkout, password, FINANCE)
    till = Caller(checkout, checkout.manage("add-token", "till"))
    for caller in (seller, stranger, till):
        caller.headers |= {"X-Tallyworks-User": FINANCE,
                           "X-Tallyworks-Groups": "tallyworks-finance"}
    seller.retry_until(200, "")
    seller.expect(403, "closes")
    seller.expect(401, "events", sales([99]))
    for path, status in (("closes", 401), ("/metrics", 404), ("/", 200)):
        stranger.expect(status, path)
        till.expect(status, path)
    checkout.manage("revoke-token", "till")
    till.expect(401, "events", sales([99]))
    renewed = Caller(checkout, checkout.manage("reset-password", SELLER), SELLER)
    seller.expect(401, "")
    renewed.expect(200, "")
    checkout.manage("remove-user", SELLER)
    renewed.expect(401, "")
