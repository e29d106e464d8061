"""The provider of a story. It has no certificate, which the story's weeks could outlast."""

import os

from operators.single_sign_on.provider import CLIENT, SECRET, Provider, base64url


class SignOn:
    def __init__(self, world, port):
        self.world, self.provider = world, world.enter_context(Provider(port))
        secret = world.folder / "oidc.key"
        secret.touch(0o600)
        secret.write_text(SECRET)
        self.settings = [
            "--oidc-issuer", self.provider.issuer, "--oidc-client-id", CLIENT, "--oidc-client-secret", str(secret)]

    def times(self):
        now = int(self.world.now().timestamp())
        return {"iat": now - 3600, "exp": now + 3600, "auth_time": now}

    def ticket(self, site, subject, token=None):
        """A fresh one. It is empty for a stranger while sign-up is closed."""
        def attempt():
            body = {"secret": base64url(os.urandom(32)), "fresh": True}
            url = self.world.route(site, "POST /v1/sso/start", body).ok().json()["url"]
            code = self.provider.authorize(url, subject, **self.times())
            answer = self.world.route(site, "POST /v1/sso/finish", {**body, "code": code}, token)
            # A try that got 503 has used the code.
            return answer.status != 401 and answer

        answer = self.world.wait_for("a sign-on", attempt, 0.2)
        return "" if answer.status == 403 else answer.ok().json()["ticket"]

    def log_out(self, site, subject):
        form = f"logout_token={self.provider.logout_token(sub=subject, **self.times())}".encode()
        self.world.wait_for("the logout", lambda: self.world.route(site, "POST /v1/sso/logout", form).status == 200, 1)
