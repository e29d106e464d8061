"""Starts MinIO for scripts that test media in S3."""

import os
import pathlib
import secrets
import shutil
import subprocess
import tempfile
import time

from harness import packages
from harness.waiting import PATIENCE

NAME = "media"


class Bucket:
    """A bucket on a new MinIO server, removed at the end of the `with` block. boto3 reads it."""

    def __init__(self, port):
        assert shutil.which("minio"), "minio is not in the PATH. Install MinIO's server, or unset WITH_MINIO."
        boto3, self.errors = packages.modules("s3", "boto3", "botocore.exceptions")
        self.port = port
        self.secret = secrets.token_hex()
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="roost-s3-"))
        keys = self.folder / "keys"
        keys.write_text(f"aws_access_key_id = roost\naws_secret_access_key = {self.secret}\n")
        url = f"http://127.0.0.1:{port}"
        self.node_options = ["--media-store", f"s3://{NAME}", "--s3-endpoint", url, "--s3-credentials", str(keys)]
        self.client = boto3.client(
            "s3", "us-east-1", endpoint_url=url, aws_access_key_id="roost", aws_secret_access_key=self.secret)

    def __enter__(self):
        settings = {
            "MINIO_ROOT_USER": "roost", "MINIO_ROOT_PASSWORD": self.secret, "MINIO_BROWSER": "off",
            "MINIO_UPDATE": "off"}
        self.process = subprocess.Popen(
            ["minio", "server", "--quiet", "--address", f"127.0.0.1:{self.port}", "--certs-dir",
             self.folder / "certificates", self.folder / "data"], env={**os.environ, **settings})
        try:
            self.retry("MinIO did not start", lambda: self.client.create_bucket(Bucket=NAME))
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.folder)

    def read(self, name):
        """Waits for the object whose key ends in `name`, and returns its bytes."""
        def find():
            objects = self.client.list_objects_v2(Bucket=NAME).get("Contents", [])
            return [entry["Key"] for entry in objects if entry["Key"].endswith(name)]

        (key,) = self.retry(f"{name} did not reach the bucket", find)
        return self.client.get_object(Bucket=NAME, Key=key)["Body"].read()

    def retry(self, failure, request, seconds=PATIENCE):
        """Repeats a request until it returns something."""
        deadline = time.monotonic() + seconds
        reason = ""
        while time.monotonic() < deadline:
            try:
                if result := request():
                    return result
            except (self.errors.BotoCoreError, self.errors.ClientError) as error:
                reason = f": {error}"
            time.sleep(0.2)
        raise SystemExit(f"{failure} within {seconds} s{reason}")
