"""The JavaScript package, as npm installs it into an empty folder outside the checkout."""

import contextlib
import gzip
import pathlib
import re
import secrets
import shutil
import sqlite3
import subprocess

import pytest
from checks.running import check
from harness.build import ROOT
from harness.http_client import request
from harness.nodes import register
from harness.waiting import PATIENCE, wait_for
from terminal.test_failures import LOGIN, Device, give_out_again
from terminal.test_scripts import DAY, HOUR, chat, read

HERE = pathlib.Path(__file__).resolve().parent
BOT = (ROOT / "Sources/Samples/node-bot/bot.mts").read_text()

pytestmark = pytest.mark.parametrize("release", [
    pytest.param(22, marks=pytest.mark.needs("conda:node22")),
    pytest.param(24, marks=[pytest.mark.needs("conda:node24"), pytest.mark.long])])


@pytest.fixture(scope="module")
def packed(tmp_path_factory):
    folder = tmp_path_factory.mktemp("packed")
    check(ROOT / "cluster/package", "--output", folder, "npm")
    return folder / "roost-client.tgz"


@pytest.fixture
def app(release, conda_programs, packed, tmp_path):
    assert check("node", "--version").startswith(f"v{release}.")
    folder = tmp_path / "app"
    folder.mkdir()
    check("npm", "install", "--offline", "--no-audit", "--prefix", folder, "--cache", tmp_path / "npm", packed)
    return folder


@contextlib.contextmanager
def running(app):
    with subprocess.Popen(["node", "bot.mts"], cwd=app) as process:
        try:
            yield process
        finally:
            process.kill()


@pytest.mark.needs("node-typescript")
def test_the_bot_is_short_and_typed(app):
    assert len(BOT.splitlines()) <= 10
    assert BOT in (ROOT / "Sources/Docs/Apps/JavaScript.md").read_text()
    (app / "bot.mts").write_text(BOT)
    (app / "wrong.mts").write_text(
        f'{BOT}// @ts-expect-error\nbot.send("to whom?");\n'
        '// @ts-expect-error\nawait import("roost-client/session/client.js");\n')
    check("tsc", "--strict", "--noEmit", "--skipDefaultLibCheck", "--module", "node16", "--target", "es2022", "bot.mts",
          "wrong.mts", cwd=app)


def test_the_bot_answers_each_message_once_across_kills(app, start_cluster, person):
    [node] = start_cluster(1, slots=8).nodes
    (app / "bot.mts").write_text(BOT.replace("http://127.0.0.1:7400", node.url))
    ada = person("ada", node)
    ada.prints("* connected to")
    token = register(node, "onlooker")

    def answers():
        return re.findall(r"You said: (\w+)", ada.output.read_text())

    with running(app):
        wait_for("the bot's account", lambda: request("GET", f"{node.url}/v1/users/echo", token=token).status == 200)
        ada.enter("/group hens echo")
        ada.prints("hens: ada (admin), echo")
        ada.enter("first")
        ada.prints("You said: first")
        second = subprocess.run(["node", "bot.mts"], cwd=app, capture_output=True, text=True, timeout=PATIENCE)
        assert second.returncode == 1 and "another client has opened" in second.stderr, second.stderr
    texts = [f"egg{number}" for number in range(60)]
    for start in range(0, 60, 15):
        ada.enter(*texts[start:start + 15])
        count = len(answers())
        with running(app):
            wait_for("one more answer", lambda count=count: len(answers()) > count, pause=0.005)
    # The bot starts without a node, and must try again.
    node.kill()
    with running(app):
        node.start()
        ada.enter("last")
        ada.prints("You said: last")
    # A message that it may not answer does not stop it for good.
    login = request("POST", f"{node.url}/v1/sessions", {"name": "ada", "password": "correct horse"}).json()["token"]
    [hens] = request("GET", f"{node.url}/v1/groups", token=login).json()["groups"]
    request("PATCH", f"{node.url}/v1/groups/{hens['group']}", {"adminsOnly": True}, token=login).ok()
    with running(app):
        ada.enter("/to echo", "alone")
        ada.prints("You said: alone")
        ada.enter("/to hens", "news", "/to echo", "still")
        ada.prints("You said: still")
    assert answers() == ["first", *texts, "last", "alone", "still"]


def test_each_call(app, start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    shutil.copy(HERE / "scenario.js", app / "scenario.mjs")
    assert check("node", "--no-warnings", "scenario.mjs", node.url, cwd=app, timeout=3 * PATIENCE) == "done\n"


@pytest.fixture
def bob(start_cluster, tmp_path):
    """A terminal's device, and the address of its node."""
    [node] = start_cluster(1, slots=8).nodes
    with contextlib.ExitStack() as stack:
        yield Device("bob", node, tmp_path, stack), node.url


def test_the_next_holder_of_a_name_cannot_log_in_to_the_leavers_directory(app, start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    (app / "holder.mjs").write_text(f"""
        import {{ RoostClient }} from "roost-client";
        const client = await RoostClient.open({{ directory: "sam", node: "{node.url}" }});
        while (process.argv[2] && client.state !== "loggedOut") await new Promise((done) => setTimeout(done, 30));
        console.log(await client.register({{ name: "sam", password: "correct horse" }})
            .then(() => client.send("salary", {{ to: "sam" }})).then(() => "sent", ({{ kind }}) => kind));
        await client.close();""")
    assert check("node", "--no-warnings", "holder.mjs", cwd=app, timeout=PATIENCE) == "sent\n"
    give_out_again(node, "sam")
    assert check("node", "--no-warnings", "holder.mjs", "next", cwd=app, timeout=PATIENCE) == "otherAccount\n"


def test_a_message_follows_the_timer_that_the_backlog_brings(app, bob):
    bob, url = bob
    shutil.copy(HERE / "errand.js", app / "errand.mjs")

    def errand(mode, *texts):
        return check("node", "--no-warnings", "errand.mjs", url, mode, *texts, cwd=app, timeout=PATIENCE).splitlines()

    def change(time):
        chat(bob, "/to robot", f"/disappear {time}")

    errand("register", "hello")
    change("1h")
    assert "secret: disappears" in errand("online", "secret")
    change("off")
    assert "lasting: stays" in errand("online", "lasting")
    change("1d")
    assert "days: 3" in errand("online", "plan.txt")
    for text, time in ("shortened", "1h"), ("not prolonged", "off"):
        errand("offline", text)
        if time == "1h":
            # A page of release 0.7 has stored its drafts without a seed.
            with contextlib.closing(sqlite3.connect(app / "robot/device.sqlite")) as store, store:
                removal = "UPDATE records SET value = json_remove(value, '$.seed')"
                assert store.execute(f"{removal} WHERE value LIKE '%seed%' AND plain LIKE '%draft %'").rowcount == 1
        change(time)
        errand("online", "flushes")
    change("1d")
    errand("endless", "first", "second")
    wanted = {"secret": HOUR, "lasting": 0, "plan.txt": DAY, "shortened": HOUR, "not prolonged": HOUR, "first": DAY,
              "second": DAY}
    assert {text: read(bob, text)[1] for text in wanted} == wanted
    order = [text for (text,) in bob.sql("SELECT CAST(text AS TEXT) FROM message ORDER BY id")]
    assert [text for text in order if text in wanted] == list(wanted)


def test_a_new_recovery_code_has_a_notice(app, bob):
    bob, url = bob
    password = LOGIN[LOGIN.index("--password") + 1]
    shutil.copy(HERE / "new-code.js", app / "new-code.mjs")
    process = subprocess.Popen(
        ["node", "--no-warnings", "new-code.mjs", url, password], cwd=app, stdout=subprocess.PIPE, text=True)
    bob.stack.enter_context(process)
    bob.stack.callback(process.kill)
    chat(bob, f"/add-device {process.stdout.readline().strip()}")
    assert process.stdout.readline() == "linked\n"
    bob.roost("recovery", "new", "--password", password)
    assert process.wait(PATIENCE) == 0


def test_a_running_client_follows_a_new_rule_of_its_group(app, bob):
    bob, url = bob
    shutil.copy(HERE / "new-rule.js", app / "new-rule.mjs")
    process = subprocess.Popen(
        ["node", "--no-warnings", "new-rule.mjs", url], cwd=app, stdout=subprocess.PIPE, text=True)
    bob.stack.enter_context(process)
    bob.stack.callback(process.kill)
    assert process.stdout.readline() == "registered\n"
    chat(bob, "/group hens ruled", "hello")
    assert process.stdout.readline() == "in the group\n"
    chat(bob, "/to hens", "/admins-only on")
    assert process.wait(PATIENCE) == 0


def test_a_partner_cannot_stop_a_bot(app, start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    shutil.copy(HERE / "partner.js", app / "partner.mjs")
    runs = {step: subprocess.run(["node", "--no-warnings", "partner.mjs", node.url, step], cwd=app, text=True,
                                 capture_output=True, timeout=PATIENCE) for step in ["rule", "key", "read", "close"]}
    failures = [f"{step}: {run.stderr}" for step, run in runs.items() if (run.stdout, run.stderr) != ("done\n", "")]
    assert not failures, "\n".join(failures)


def test_a_directory_from_a_copy_repeats_no_id(app, start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    shutil.copy(HERE / "copied.js", app / "copied.mjs")
    assert check("node", "--no-warnings", "copied.mjs", node.url, cwd=app, timeout=PATIENCE) == "done\n"


def test_an_expired_app_login_keeps_its_device(app, start_cluster):
    secret, key = secrets.token_hex(32), app / "app.key"
    key.touch(0o600)
    key.write_text(secret)
    [node] = start_cluster(1, slots=8, options=["--app-login-issuer", "shop", "--app-login-keys", str(key)]).nodes
    shutil.copy(HERE / "app-login.js", app / "app-login.mjs")

    def step(name):
        assert check("node", "--no-warnings", "app-login.mjs", node.url, secret, name, cwd=app,
                     timeout=PATIENCE) == "done\n"

    step("first")
    command = node.command
    # Logins expire only in a cluster with a provider. Nobody signs on, so the node's own address will do.
    limit = ["--oidc-issuer", node.url, "--oidc-client-id", "roost", "--oidc-client-secret", str(key),
             "--oidc-login-seconds", "1"]
    for name, options in [("expired", limit), ("renewed", [])]:
        node.kill()
        node.command = [*command, *options]
        node.start()
        node.wait_until_ready()
        step(name)


def test_the_history_has_the_same_rules_on_sqlite(release, tmp_path):
    check("node", HERE / "store.js", tmp_path)


def test_the_released_store_opens(release, port, tmp_path):
    sample = ROOT / "Tests/released/records/node-store.sqlite.gz"
    (tmp_path / "device.sqlite").write_bytes(gzip.decompress(sample.read_bytes()))
    output = check("node", HERE / "released.js", tmp_path, f"http://127.0.0.1:{port}", timeout=PATIENCE)
    assert output.endswith("done\n")
