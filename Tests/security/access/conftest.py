import pytest

from harness import certificates, nodes
from operators.single_sign_on.app import App
from operators.single_sign_on.provider import CLIENT, SECRET, Provider
from operators.single_sign_on.test_app_login import Shop


@pytest.fixture(scope="module")
def site(roost, port, tmp_path_factory):
    """One node with all routes, and no limit that could answer in place of a rule."""
    authority = certificates.Authority(tmp_path_factory.mktemp("access"))
    secret = authority.folder / "secret"
    secret.write_text(SECRET)
    secret.chmod(0o600)
    app = App(authority.folder)
    with Provider(port + 40, authority.issue("provider")) as provider, pytest.MonkeyPatch.context() as patch:
        patch.setenv("SSL_CERT_FILE", authority.certificate)
        settings = [
            "--oidc-issuer", provider.issuer, "--oidc-client-id", CLIENT, "--oidc-client-secret", str(secret),
            "--public-url", f"http://127.0.0.1:{port}", "--logins-per-minute", "0", "--accounts-per-minute", "0",
            "--lookups-per-minute", "0"]
        with nodes.Cluster(roost, 1, port, settings + app.settings, slots=8) as cluster:
            yield Shop(cluster, app, provider)
