"""What the service has promised so far. The model is pure: it predicts a story without a node."""

import dataclasses
from dataclasses import field

NAMES = "ada", "bob", "cyd"
GROUPS = "hens", "owls"
REGIONS = "europe", "asia"
record = dataclasses.dataclass(eq=False, kw_only=True)


@record
class Owner:
    """An account, a group or a region. Its `grants` open something, such as a password, a device or a link.

    A grant is a kind and the time of its step. Its value says whether it is still open."""

    name: str
    born: int
    grants: dict[tuple[str, int], bool] = field(default_factory=dict)

    def open(self, kind):
        return [grant for grant, is_open in self.grants.items() if is_open and grant[0] == kind]

    def end(self, *kinds):
        if "password" in kinds:
            kinds += ("sign-on",)
        self.grants.update({grant: False for grant in self.grants if grant[0] in kinds})

    def renew(self, kind, now):
        self.end(kind)
        self.grants[kind, now] = True

    def forget(self, kind):
        """Nothing is promised of the open ones any more."""
        for grant in self.open(kind):
            del self.grants[grant]


@record
class Account(Owner):
    """One holder of a name."""

    home: str
    # active, disabled, deleted, released, lost, or unknown if nothing is promised of the name.
    state: str = "active"
    former_homes: set[str] = field(default_factory=set)
    # The linked devices that the person has, by the times of their steps.
    devices: list[int] = field(default_factory=list)
    is_online: bool = True
    blocked: set[str] = field(default_factory=set)
    # When a device last reported its chats as saved. None if that backup may be damaged.
    saved: int | None = None
    # The lost accounts of the same person, if an operator has given the name back.
    earlier: list["Account"] = field(default_factory=list)
    # Whether a former home may have it back from before its move.
    may_be_back: bool = False
    kept_seats: list["Group"] = field(default_factory=list)

    @property
    def exists(self):
        return self.state in ("active", "disabled")

    @property
    def password(self):
        return password(self.open("password")[0][1])

    def end_logins(self):
        self.end("device", "token")
        self.devices = []


@record
class Group(Owner):
    home: str
    admin: Account | None
    members: list[Account]
    # They may or may not have a seat.
    doubtful: list[Account] = field(default_factory=list)
    # Of these, the lost accounts whose seats wait for `roost user add`.
    awaited: list[Account] = field(default_factory=list)
    # Members with a name that was given back. Their own lists get the group when the loss is accepted.
    unlisted: list[Account] = field(default_factory=list)

    def unseat(self, account):
        self.members = [member for member in self.members if member is not account]
        if self.admin is account:
            self.admin = None
        if not self.members:
            self.forget("group link")


@record
class Region(Owner):
    size: int = 1
    is_open: bool = True
    is_followed: bool = False
    # Whether disks from before its restore still exist.
    has_old_nodes: bool = False


@record
class Deletion:
    """An admin's."""

    time: int
    device: int
    # The devices that must carry it out, also if they are away.
    due: set[int]


@record
class Message:
    text: str
    time: int
    author: Account
    device: int
    chat: Account | Group
    # Who must get it, with the devices that must show it.
    due: dict[Account, list[int]]
    # Nobody else may show it.
    allowed: list[Account]
    has_file: bool = False
    # Readers for whom a restore may have lost it.
    at_risk: list[Account] = field(default_factory=list)
    # Those who have got a seat in its group since. If they had one before, they count as former members.
    newcomers: list[Account] = field(default_factory=list)
    deletion: Deletion | None = None


def password(time):
    return f"password of step {time}"


class Model:
    def __init__(self):
        # Counts the steps.
        self.now = 1
        self.accounts, self.messages = [], []
        self.groups, self.backups, self.device_owners = {}, {}, {}
        self.regions = {"europe": Region(name="europe", born=0)}
        self.silent = None
        # The names that an open loss probably lists, and those that cannot be given back.
        self.closed, self.stranded = set(), set()
        self.has_gone_back = False
        # The day and the possible regions of each file, by the time of its step, as long as the nodes must have it.
        self.files = {}
        self.day = 0
        # The times of the steps in which weeks have passed.
        self.pauses = []

    def holder(self, name):
        """The account that has the name, or had it last."""
        holders = [account for account in self.accounts if account.name == name]
        return max(holders, key=lambda each: (each.state not in ("released", "lost"), each.born), default=None)

    def state(self, name):
        return account.state if (account := self.holder(name)) else "free"

    def serves(self, region):
        return region in self.regions and region != self.silent

    def exists(self, name):
        return self.state(name) in ("active", "disabled")

    def is_active(self, name):
        return self.state(name) == "active" and self.serves(self.holder(name).home)

    def is_present(self, name):
        """Whether the person sits at a connected device."""
        return self.is_active(name) and self.holder(name).is_online and bool(self.holder(name).devices)

    def present(self):
        return [self.holder(name) for name in NAMES if self.is_present(name)]

    def is_member(self, name, group):
        return group in self.groups and self.holder(name) in self.groups[group].members

    def chat(self, name):
        return self.groups.get(name) or self.holder(name)

    def chats(self, name):
        """Where the person can write."""
        people = [other for other in NAMES if other != name and self.exists(other)]
        return people + [group for group in GROUPS if self.is_member(name, group)]

    def add_device(self, account):
        account.devices.append(self.now)
        account.grants["device", self.now] = account.is_online = True
        self.device_owners[self.now] = account

    def text(self, name, chat):
        """The first word is the same for three steps, so that one search finds their messages."""
        return f"page{self.now // 3}x-{self.now}-{name}-{chat}"

    def write(self, name, to, has_file=False):
        author, chat = self.holder(name), self.chat(to)
        if to in GROUPS:
            readers, others = [member for member in chat.members if member is not author], chat.doubtful
        else:
            readers, others = [chat] * (name not in chat.blocked), []
        self.messages.append(Message(
            text=self.text(name, to), time=self.now, author=author, device=author.devices[-1], chat=chat,
            due={reader: list(reader.devices) for reader in readers}, allowed=[author, *readers, *others],
            has_file=has_file))

    def deleted(self):
        return [message for message in self.messages if message.deletion]

    def may_be_removed(self, made):
        """A login that never connects can go after 30 days and a week's warning, which takes three pauses."""
        return sum(pause > made for pause in self.pauses) >= 3

    def end_files(self, name):
        """The nodes delete them with the account, or when its name is freed."""
        for message in self.messages:
            if message.author.name == name:
                self.files.pop(message.time, None)

    def store_file(self, name):
        # A device that has moved may still be connected to a former home.
        self.files[self.now] = self.day, {self.holder(name).home, *self.holder(name).former_homes}
