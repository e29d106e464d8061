"""The backend of an app, which signs tokens for its people."""

import pathlib
import secrets
import time

from harness import packages

[jwt] = packages.modules("crypto", "jwt")


def secret_file(path: pathlib.Path, text: str) -> str:
    path.touch(0o600)
    path.write_text(text)
    return str(path)


class App:
    def __init__(self, folder: pathlib.Path, other_keys: str = "") -> None:
        self.secret = secrets.token_hex(32)
        self.keys = secret_file(folder / "app.key", f"{self.secret}\n{other_keys}")
        self.settings = ["--app-login-issuer", "shop", "--app-login-keys", self.keys]

    def token(self, subject: object, key: object = None, algorithm: str = "HS256", **changes: object) -> str:
        """A claim with the value None is left out."""
        claims = {"sub": subject, "aud": "roost", "exp": int(time.time()) + 300, **changes}
        present = {name: value for name, value in claims.items() if value is not None}
        return jwt.encode(present, None if algorithm == "none" else key or self.secret, algorithm)

    def body(self, subject: str, *, fresh: bool = False, **changes: object) -> dict[str, str]:
        return {"token": self.token(subject, **{"auth_time": int(time.time()) if fresh else None, **changes})}
