"""Reading the notifications of Chromium's service worker."""

from .world import until

# Chromium drops a notification if `getNotifications` runs while it is being shown. So the two take turns.
TAKE_TURNS = """() => {
    const { showNotification } = ServiceWorkerRegistration.prototype;
    const inTurn = (act) => navigator.locks.request("the test's notifications", act);
    registration.showNotification = (...values) => inTurn(() => showNotification.apply(registration, values));
    self.shown = async () =>
        (await inTurn(() => registration.getNotifications())).map(({ title, body }) => `${title}: ${body}`);
}"""


def wait_until_shown(in_worker, what, is_expected):
    """The worker must have run `TAKE_TURNS`."""
    try:
        until(f"a notification: {what}", lambda: is_expected(in_worker("shown()")))
    except AssertionError as error:
        raise AssertionError(f"{error}; shown: {in_worker('shown()')}") from None
