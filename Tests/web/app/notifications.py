"""Reading the notifications of Chromium's service worker."""

from .world import until

# Chromium drops a notification if `getNotifications` runs while it is being shown. So the two take turns.
# It also closes one after 25 seconds, unless that requires an interaction.
TAKE_TURNS = """() => {
    const { showNotification } = ServiceWorkerRegistration.prototype;
    const inTurn = (act) => navigator.locks.request("the test's notifications", act);
    self.everShown = [];
    registration.showNotification = (title, options) => inTurn(async () => {
        await showNotification.call(registration, title, { ...options, requireInteraction: true });
        everShown.push(`${title}: ${options.body}`);
    });
    self.shown = async () =>
        (await inTurn(() => registration.getNotifications())).map(({ title, body }) => `${title}: ${body}`);
}"""


def wait_until_shown(in_worker, what, is_expected):
    """The worker must have run `TAKE_TURNS`."""
    try:
        until(f"a notification: {what}", lambda: is_expected(in_worker("shown()")))
    except AssertionError as error:
        raise AssertionError(f"{error}; shown: {in_worker('shown()')}; ever: {in_worker('everShown')}") from None
