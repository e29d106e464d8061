"""What a public server finds around it, inside the sandbox: a name server, and pebble as the certificate authority."""

import json
import os
import pathlib
import socket
import ssl

from harness.certificates import Authority
from harness.http_client import request
from harness.waiting import PATIENCE, wait_for

from .sandbox import DOMAIN, GATEWAY, spawn

DIRECTORY = "https://authority.example.org:14000/dir"


def fetch(url, context=None):
    """Returns the body, or None after any failure."""
    try:
        answer = request("GET", url, context=context)
    except OSError:
        return None
    return answer.text if answer.status < 300 else None


def listens(port, host="127.0.0.1"):
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


def start_name_server(folder):
    spawn(folder / "names.log", "pebble-challtestsrv", "-http01", "", "-https01", "", "-tlsalpn01", "",
          "-dns01", f"{GATEWAY}:53", "-management", "127.0.0.1:8055", "-defaultIPv4", "", "-defaultIPv6", "")
    wait_for("the name server", lambda: listens(8055) and listens(53, GATEWAY))


def add_record(name, address):
    request("POST", "http://127.0.0.1:8055/add-a", {"host": name, "addresses": [address]}).ok()


class PublicAuthority:
    """Checks names on port 80. `trust` is a file with the roots of its own site and of what it issues."""

    def __init__(self, folder):
        add_record("authority.example.org", GATEWAY)
        site = Authority(folder)
        certificate, key = site.issue("pebble", "DNS:authority.example.org,IP:127.0.0.1")
        (folder / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": f"{GATEWAY}:14000", "managementListenAddress": "127.0.0.1:15000",
            "certificate": certificate, "privateKey": key, "httpPort": 80, "tlsPort": 443}}))
        spawn(folder / "pebble.log", "pebble", "-config", folder / "pebble.json", "-dnsserver", f"{GATEWAY}:53",
              env={**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"})
        context = ssl.create_default_context(cafile=site.certificate)
        self.root = wait_for("pebble", lambda: fetch("https://127.0.0.1:15000/roots/0", context))
        self.roots = [self.root, pathlib.Path(site.certificate).read_text()]
        self.trust = folder / "trust.pem"
        self.trust.write_text("".join(self.roots))
        self.context = ssl.create_default_context(cafile=self.trust)
        os.environ["SSL_CERT_FILE"] = str(self.trust)

    def serial_at(self, address, name=DOMAIN):
        """The serial number of a host's certificate, or None if a client cannot connect or would refuse it."""
        try:
            with (socket.create_connection((address, 443), PATIENCE) as plain,
                  self.context.wrap_socket(plain, server_hostname=name) as secure):
                return secure.getpeercert()["serialNumber"]
        except OSError:
            return None
