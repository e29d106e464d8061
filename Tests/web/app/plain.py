"""A tab in a browser that Playwright does not drive."""

import contextlib
import os
import signal
import types

from .world import Tab, until

FIND = """([selector, text]) => [...document.querySelectorAll(selector)]
    .filter((part) => part.checkVisibility() && part.textContent.includes(text ?? ""))"""
WATCH = """() => {
    window.failures ??= [];
    onerror = (text) => void failures.push(text);
    onunhandledrejection = (event) => void setTimeout(() => {
        if (!event.defaultPrevented) failures.push(`${event.reason} ${event.reason?.stack}`);
    });
    console.error = (...parts) => failures.push(parts.join(" "));
}"""


class PlainPage:
    """One browser with one page. It has those methods of Playwright's `Page` that `Tab` needs. A subclass adds
    `evaluate`, `goto`, `press`, `click` and `screenshot`."""

    def __init__(self, process):
        """The process leads a group of its own."""
        self.process = process
        self.keyboard = types.SimpleNamespace(press=self.press)
        self.pages = [self]
        self.failures = []

    def close(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def watch(self):
        self.evaluate(WATCH)

    def collect_failures(self):
        self.failures += self.evaluate("window.failures?.splice(0) ?? []")
        return self.failures

    def count(self, selector, text=None):
        return self.evaluate(f"(wanted) => ({FIND})(wanted).length", [selector, text])

    def fill(self, selector, text):
        until(selector, lambda: self.evaluate(f"""([selector, text]) => ({FIND})([selector]).some((field) => {{
            field.focus();
            field.value = text;
            return field.dispatchEvent(new Event("input", {{ bubbles: true }}));
        }})""", [selector, text]))


class PlainTab(Tab):
    """Selectors are plain CSS here, and `see` returns nothing."""

    def __init__(self, page, name, url):
        self.page, self.name, self.url = page, name, url
        page.goto(url)

    def see(self, selector, text=None):
        until(f"{selector} {text}", lambda: self.page.count(selector, text))

    def see_no(self, selector, text=None):
        until(f"no {selector} {text}", lambda: not self.page.count(selector, text))

    def click(self, selector, text=None):
        self.page.click(f":is({selector}):not(:disabled)", text)

    def push(self, label):
        self.click("button", label)

    def texts(self):
        wanted = [".msg[data-key] .bubble > p"]
        return self.page.evaluate(f"(wanted) => ({FIND})(wanted).map((part) => part.textContent)", wanted)
