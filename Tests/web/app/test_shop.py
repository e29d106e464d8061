"""Sources/Samples/shop: a page of another origin imports the package from a node, and logs in by the shop's token."""

import secrets
import subprocess

import pytest
from harness.build import ROOT

pytestmark = pytest.mark.needs("nodejs", "chromium", "chromium-headless-shell")

SHOP = ROOT / "Sources/Samples/shop"
# Returns whether each private key can be read.
KEYS = """async () => {
    const request = indexedDB.open(`roost app: shop ${(await (await fetch("/chat")).json()).user}`);
    await new Promise((resolve) => request.onsuccess = resolve);
    const own = request.result.transaction("records").objectStore("records").get("own");
    await new Promise((resolve) => own.onsuccess = resolve);
    request.result.close();
    return [own.result.signingKey.extractable, own.result.agreementKey.extractable];
}"""
# Three clients of one directory stand for tabs. One that was opened before the login logs out.
LOGOUT = """async () => {
    const { library, node, token } = await (await fetch("/chat?as=seller")).json();
    const { RoostClient } = await import(library);
    const open = () => RoostClient.open({ directory: "shared", node });
    const [early, leader] = [await open(), await open()];
    await leader.logIn({ token });
    const other = await open();
    const ends = [leader, other].map(async (client) => {
        for await (const _ of client.events) if (client.state === "loggedOut") break;
    });
    await early.logOut();
    await Promise.race([Promise.all(ends), new Promise((resolve) => setTimeout(resolve, 60_000))]);
    return [leader.state, other.state, (await open()).user ?? null];
}"""


def write(tab, text):
    tab.see("input").fill(text)
    tab.see("button", "Send").click()
    tab.see("li", f"You: {text}")


def test_the_shop_is_short():
    assert sum(len(path.read_text().splitlines()) for path in SHOP.iterdir()) < 150


def test_buyer_and_seller_talk_about_an_order(world_of, start_cluster, port, tmp_path):
    key, shop = tmp_path / "app.key", f"http://localhost:{port}"
    key.touch(0o600)
    key.write_text(f"\n{secrets.token_hex(32)}\n")
    world = world_of(start_cluster(1, slots=8, options=[
        "--app-login-issuer", "shop", "--app-login-keys", str(key), "--allowed-origins", shop, "--sign-up", "closed"]))
    library = f"{world.urls[0]}library/roost.js"
    server = world.spawn(
        ["node", SHOP / "server.mjs", world.nodes[0].url, key, str(port), library], stdout=subprocess.PIPE)
    assert server.stdout.readline().startswith("Open")

    buyer = world.visit("buyer", url=f"{shop}/?as=buyer")
    write(buyer, "are they <b>fresh</b>?")
    buyer.see("[role=status]", "once Ben has opened the chat")
    seller = world.visit("seller", url=f"{shop}/?as=seller")
    seller.see("li", "Ada: are they <b>fresh</b>?")
    seller.see("input").fill("laid today")
    seller.see("form").evaluate("(form) => [form.requestSubmit(), form.requestSubmit()]")
    seller.see("li", "laid today (read)")
    assert seller.page.locator("li", has_text="laid today").count() == 1
    assert buyer.page.evaluate(KEYS) == [False, False]

    # A reload and a second tab keep the device.
    buyer.page.reload()
    buyer.see("li", "Ben: laid today")
    write(buyer.another(), "six, please")
    buyer.see("li", "You: six, please")
    seller.see("li", "Ada: six, please")

    phone = world.visit("phone", url=f"{shop}/?as=buyer")
    phone.see("#move").click()
    write(phone, "make it twelve")
    seller.see("li", "Ada: make it twelve")
    seller.see("li", "[newIdentity]")
    buyer.see("[role=status]", "has ended in this browser")
    assert phone.page.evaluate(LOGOUT) == ["loggedOut", "loggedOut", None]
    stored = b"".join(path.read_bytes() for path in world.nodes[0].folder.rglob("*") if path.is_file())
    assert stored and b"laid today" not in stored
