"""A certificate authority for tests, made with the openssl program."""

import pathlib
import subprocess

P256 = ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"]


def openssl(*arguments):
    return subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True).stdout


class Authority:
    def __init__(self, folder, name="authority"):
        self.folder = pathlib.Path(folder)
        self.certificate, self.key = self.paths(name)
        openssl("req", "-x509", "-newkey", *P256, "-nodes", "-subj", f"/CN={name}", "-days", 365,
                "-addext", "keyUsage=keyCertSign,digitalSignature", "-out", self.certificate, "-keyout", self.key)

    def paths(self, name):
        return str(self.folder / f"{name}.pem"), str(self.folder / f"{name}.key")

    def issue(self, name, names="DNS:localhost,IP:127.0.0.1", days=90, algorithm=P256):
        """Returns the paths of a new certificate and its key. With negative days, it has expired."""
        certificate, key = self.paths(name)
        request = self.folder / "request"
        openssl("req", "-newkey", *algorithm, "-nodes", "-subj", "/CN=localhost", "-addext", f"subjectAltName={names}",
                "-addext", "crlDistributionPoints=URI:http://localhost/crl", "-out", request, "-keyout", key)
        openssl("x509", "-req", "-in", request, "-CA", self.certificate, "-CAkey", self.key, "-days", days,
                "-copy_extensions", "copy", "-out", certificate)
        return certificate, key
