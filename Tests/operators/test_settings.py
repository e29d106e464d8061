"""Gives `roost config check` and `roost node` settings and keys as people write and save them."""

import base64
import json
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest

import pytest

from harness import build, certificates, nodes
from harness.waiting import PATIENCE

pytestmark = pytest.mark.usefixtures("for_unittest")
WEBHOOK_SECRET = "whsec_" + base64.b64encode(b"hunter2!" * 3).decode()


def as_saved(text: str) -> list[bytes]:
    windows = text.replace("\n", "\r\n")
    return [windows.encode("utf-8-sig"), windows.encode("utf-16"), ("\n" + text.replace("\n", "  \n\n")).encode()]


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="roost-settings-")))

    def write(self, name: str, content: str | bytes, mode: int = 0o600) -> str:
        path = self.folder / name
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        path.chmod(mode)
        return str(path)

    def roost(self, *words: str, code: int = 0, **variables: str) -> str:
        result = subprocess.run(
            [build.ROOST, *words], cwd=self.folder, env={"XDG_STATE_HOME": str(self.folder), **variables},
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
            timeout=PATIENCE, check=False)
        self.assertEqual(result.returncode, code, f"{words}\n{result.stdout}")
        return result.stdout

    def check(self, content: str | bytes, *flags: str, code: int = 0, **variables: str) -> dict:
        self.write("file", content)
        return json.loads(self.roost("config", "check", "file", "--json", *flags, code=code, **variables))

    def values(self, content: str | bytes, *flags: str, **variables: str) -> dict[str, str]:
        return {row["name"]: row["value"] for row in self.check(content, *flags, **variables)["settings"]}

    def mistakes(self, content: str | bytes, *flags: str, **variables: str) -> str:
        return "\n".join(self.check(content, *flags, code=64, **variables)["mistakes"])


class Values(Case):
    def test_usual_spellings_mean_the_same_in_every_source(self) -> None:
        forms = {
            "free-bytes-min": ("10GB", str(10 << 30)), "media-file-mib": ("1.5 GiB", "1536"),
            "media-days": ("2w", "14"), "edit-minutes": ("20m", "20"), "deletion-minutes": ("1 day", "1440"),
            "device-idle-days": ("Never", "0"), "media-free-percent": ("12 %", "12"), "name": ("Chat-01", "chat-01"),
            "log-level": ("WARN", "warning"), "listen": (":8400", "0.0.0.0:8400"), "zone": ("no", "no"),
            "admin-listen": (":9", "127.0.0.1:9"), "sends-per-second": ("1e+06", "1000000"),
            "seeds": ("127.0.0.1; [::1], a:9, ", "127.0.0.1:7401, [::1]:7401, a:9"),
            "client-advertise": ("https://chat.example/", "chat.example:443"), "sign-up": ("Closed", "closed"),
            "allowed-origins": ("https://Chat.example:443/", "https://chat.example"),
            "media-store": ("s3://bucket/", "s3://bucket"), "push-contact": ("a@b.example", "mailto:a@b.example")}
        typed = {name: text for name, (text, _) in forms.items()}
        expected = self.values("") | {name: value for name, (_, value) in forms.items()}
        expected["public-url"] = "https://chat.example"
        self.assertEqual(self.values("".join(f"{name}: {text}\n" for name, text in typed.items())), expected)
        self.assertEqual(self.values(json.dumps(typed)), expected)
        self.assertEqual(self.values("", *(f"--{name}={text}" for name, text in typed.items())), expected)
        variables = {"ROOST_" + name.upper().replace("-", "_"): text for name, text in typed.items()}
        self.assertEqual(self.values("", **variables), expected)

    def test_a_share_of_the_disk_becomes_bytes(self) -> None:
        found = int(self.values("free-bytes-min: 5%\ndata: not/yet")["free-bytes-min"])
        self.assertAlmostEqual(found / shutil.disk_usage(self.folder).total, 0.05, places=3)
        self.assertFalse((self.folder / "not").exists())

    def test_all_wrong_or_ambiguous_values_are_named_with_their_lines(self) -> None:
        lines = [
            "media-days: 36h", "edit-minutes: 10G", "sends-per-second: 2.000", "media-file-mib: 1,5G", "loops: nan",
            "accounts-per-minute: off", "free-bytes-min: 99999999999T", "seeds: 7401", "sign-up: no", "listen: all"]
        found = self.mistakes("\n".join(lines))
        for number, line in enumerate(lines, 1):
            self.assertIn(f"file line {number}: --{line.split(':')[0]} ", found)

    def test_each_value_names_the_source_that_wins(self) -> None:
        self.write("env", '# old\r\nROOST_MEDIA_DAYS="7d"\r\n')
        report = self.check(
            "name: c\nzone: c\nloops: 3\nseeds: a", "--name", "a", "--env-file", "env", ROOST_NAME="b", ROOST_ZONE="b",
            ROOST_LOOPS="", ROOST_SEEDS="", ROOST_NO_WEB="Yes")
        self.assertEqual(
            {row["name"]: (row["value"], row["source"]) for row in report["settings"] if row["source"] != "default"},
            {"name": ("a", "command line"), "zone": ("b", "ROOST_ZONE"), "loops": ("3", "file line 3"),
             "seeds": ("", "ROOST_SEEDS"), "no-web": ("true", "ROOST_NO_WEB"),
             "media-days": ("7", "ROOST_MEDIA_DAYS in env")})

    def test_a_domain_gives_the_addresses(self) -> None:
        self.roost("key", "new", "key")
        found = self.values("acme-domains: [Chat.example., b.example]\ncluster-key: key\nlisten: '[::]:443'")
        self.assertEqual([found["public-url"], found["http-listen"]], ["https://chat.example", "[::]:80"])

    def test_valid_settings_that_mislead_get_a_warning(self) -> None:
        found = " ".join(self.check("accounts-per-minute: 0\ns3-region: eu-west-1\nfree-bytes-min: 10")["warnings"])
        for advice in "roost sign-up closed", "without --media-store", "add a unit":
            self.assertIn(advice, found)


class Files(Case):
    def test_a_file_means_the_same_however_it_is_saved(self) -> None:
        clean = json.dumps({"zone": "Zürich", "media-days": 7, "no-web": True, "seeds": ["a:1", "b:1"]}, indent=1)
        yaml = "# ours\nZone: Zürich  # here\nmedia:\n  days: 7\nno_web: on\nloops:\nseeds:\n- a:1\n- b:1\n"
        expected = self.values("", "--zone=Zürich", "--media-days=7", "--no-web", "--seeds=a:1,b:1")
        for content in [clean, "# ours\n" + clean, yaml, *as_saved(clean), *as_saved(yaml)]:
            self.assertEqual(self.values(content), expected, content)

    def test_a_broken_file_gets_its_cause(self) -> None:
        for content, cause in [
            ('{"name": "a",\n"zone": "b" "loops": 1}', "line 2"), ("{\n// ours\n}", "line 2.*comment"),
            ("name: a\nlisten: [::]:443", "line 2.*quotation marks"), ('name = "a"', "line 1.*name: value"),
            ("zone: a\nzone: b", "zone is set twice"), ("no-web: on\nnoWeb: off", "no-web is set twice"),
            ('{"zone": "a", "zone": "b"}', "zone is set twice"), ('{"loops": 1.5}', "loops has no effect"),
            ("zone: Zürich".encode("cp1252"), "UTF-8"), ("data: “a”", "curly"), (b"\0\1\2", "plain text"),
            ("[" * 100_000, "file"),
        ]:
            self.assertRegex(self.mistakes(content), cause)
        self.assertIn("nope: No such file", self.roost("config", "check", "nope", code=64))

    def test_an_unknown_name_gets_the_nearest_known_one(self) -> None:
        self.assertRegex(self.mistakes("name: a\ntls-cert: c"), "line 2: tls-cert .* tls-certificate")
        self.assertRegex(self.mistakes('{"dataKey": "k", "tls": {"key": "k"}}'), "mean data-key.\n.*mean tls-key")
        self.assertIn("mean ROOST_SEEDS", self.mistakes("", ROOST_SEED="a"))
        self.assertIn("mean '--data-key'", self.roost("node", "--data_key", "k", code=64))
        self.check("", ROOST_PASSWORD="a", ROOST_PORT="tcp://192.0.2.1:7400", ROOST_SERVICE_HOST="192.0.2.1")

    @pytest.mark.needs("openssl")
    def test_keys_open_however_they_are_saved(self) -> None:
        self.roost("key", "new", "key")
        expected = self.roost("key", "show", "key")
        pem = "".join(pathlib.Path(path).read_text() for path in certificates.Authority(self.folder).issue("node"))
        texts = {
            "key": (self.folder / "key").read_text(), "hook": WEBHOOK_SECRET + "\n", "both": pem,
            "apns": (self.folder / "node.key").read_text(), "s3": "aws_access_key_id = a\naws_secret_access_key = b\n"}
        for contents in zip(*map(as_saved, texts.values()), strict=True):
            for name, content in zip(texts, contents, strict=True):
                self.write(name, content)
            self.assertEqual(self.roost("key", "show", "key"), expected)
            self.check(
                "data-key: key\ntls-certificate: both\nwebhook: {url: 'https://a.example', secrets: hook}\n"
                "apns: {key: apns, key-id: A, team: A, topic: a}\nmedia-store: s3://hens\ns3-credentials: s3")

    def test_an_open_secret_gets_advice_that_can_be_followed(self) -> None:
        self.write("s3", "aws_access_key_id = a\naws_secret_access_key = b\n", 0o644)
        self.assertIn("chmod 600 s3", self.mistakes("media-store: s3://hens\ns3-credentials: s3"))
        (self.folder / "..data").mkdir()
        self.assertRegex(self.mistakes("data-key: s3"), "defaultMode: 0440.*fsGroup")

    def test_no_output_has_a_secret(self) -> None:
        for content in [
            "webhook-url: https://a.example/hunter2\nwebhook-secrets: whsec_hunter2", "oidc-client-secret: hunter2",
            "data-key: " + "hunter2" * 9, "password: hunter2", "hunter2", "a: 'hunter2", "a: hunter2\na: hunter2",
            "media-store: s3://hens\ns3-endpoint: https://a:hunter2@a.example",
        ]:
            self.assertNotIn("hunter2", str(self.check(content, code=64)))


class Node(Case):
    def test_a_mistake_ends_with_a_code_that_prevents_restarts(self) -> None:
        ports = ["--listen", f"127.0.0.1:{self.port}", "--peer-listen", f"127.0.0.1:{self.port + 1}"]
        for flags, code in [
            (["--log-level", "loud"], 64), (["--config", self.write("typo", "data-kye: k")], 64),
            (["--tls-key", "k"], 64), (["--fcm-credentials", "nope"], 3),
        ]:
            self.roost("node", *ports, *flags, code=code)
        self.assertIn("ROOST_LOOPS: ", self.roost("node", *ports, code=64, ROOST_LOOPS="many"))
        self.assertFalse((self.folder / "roost-data").exists())

    def test_a_node_runs_with_old_mistakes_and_shows_them(self) -> None:
        # Not even root can write there.
        file = self.write("old.yaml", '{"data_key": "k", "media-data": "/proc/sys/media"}')
        with nodes.Cluster(build.ROOST, 1, self.port, ["--config", file], slots=64) as cluster:
            node = cluster.nodes[0]
            log = (node.folder / "log").read_text()
            self.assertRegex(log, "  data .*not encrypted")
            for text in log, self.roost("status", "--data", str(node.folder / "data")):
                self.assertIn("Did you mean data-key?", text)
                self.assertIn("cannot store files in --media-data /proc/sys/media", text)

    def test_a_node_survives_a_hangup_and_commands_take_usual_forms(self) -> None:
        with nodes.Cluster(build.ROOST, 1, self.port, ["--free-bytes-min", "1"], slots=64) as cluster:
            node = cluster.nodes[0]
            node.process.send_signal(signal.SIGHUP)
            self.assertIn("limit 50M", self.roost("rebalance", "limit", "50", "--data", str(node.folder / "data")))
            self.roost(
                "send", "anna", "hello", "--user", "Anna", "--register", "--node", f"{node.url}, {node.url}, ",
                ROOST_PASSWORD="correct horse")
            self.assertIsNone(node.process.poll())
