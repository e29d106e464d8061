"""Recording and playing, with the means that every engine has."""

# Notes what the players have done, and how many bytes of files the page had asked for by then.
WATCH = r"""() => {
    window.seen = { bytes: 0 };
    if (window.isWatched) return;
    window.isWatched = true;
    const { fetch } = window;
    window.fetch = (url, options) => {
        if (url.includes("/media/") && options.method === "GET") {
            const [first, last] = options.headers.Range?.match(/\d+/g) ?? [0, 1e9];
            seen.bytes += last - first + 1;
        }
        return fetch(url, options);
    };
    for (const type of ["playing", "seeked", "ended"]) {
        document.addEventListener(type, ({ target }) => {
            seen[type] ??= { bytes: seen.bytes, at: target.currentTime, speed: target.playbackRate };
        }, true);
    }
}"""
VIDEO = "document.querySelector('.viewer video')"


def record(tab, seconds):
    tab.click(".composer button:has([href='#i-mic'])")
    tab.until(f"document.querySelector('.rec [role=timer]')?.textContent >= '0:{seconds:02}'")


def listen(tab, place=".msg:last-child"):
    """Plays a sound to its end, and returns what the player has done."""
    tab.page.evaluate(WATCH)
    tab.click(f"{place} .sound .dot")
    problem = f"document.querySelector('{place} .sound .problem').textContent"
    seen = tab.until(f"{problem} || seen.ended && seen")
    assert isinstance(seen, dict), seen
    return seen


def listen_from_the_middle(tab):
    tab.page.evaluate("""() => Object.assign([...document.querySelectorAll(".sound input")].at(-1), { value: 50 })
        .dispatchEvent(new Event("input"))""")
    seen = listen(tab)
    assert 0 < seen["seeked"]["at"] <= seen["ended"]["at"], seen


def watch_and_jump(tab, seconds):
    """Returns the bytes that were loaded when the video began, and when it had jumped to its last seconds."""
    tab.page.evaluate(WATCH)
    tab.click(".tile")
    begun = tab.until("seen.playing")
    tab.until(f"{VIDEO}.videoWidth > 0 && {VIDEO}.currentTime > 0")
    tab.page.evaluate(f"void ({VIDEO}.currentTime = {seconds - 3})")
    tab.until(f"seen.seeked && {VIDEO}.currentTime > {seconds - 2}")
    return begun["bytes"], tab.page.evaluate("seen.seeked.bytes")


def accept_smaller(tab, name):
    """Waits for the end of "Make smaller". On a busy machine the result stutters, but it is never silent."""
    tab.see(f".tray [alt='{name}'], .shrinker .grow button")
    if tab.page.evaluate("!!document.querySelector('.shrinker')"):
        print(f"{name} stutters", flush=True)
        tab.see_no(".shrinker", "silent")
        tab.click(".shrinker .grow button")
    tab.see(f".tray [alt='{name}']")
