"""All that the manual gives up when a region's disks are lost. No check excuses a loss by itself.

The rules follow "What a restore loses" in Run/Backup.md and "A region is lost" in Run/Regions.md. When a row leaves
those pages, remove its rule here."""

import copy


class Backup:
    """A region's part of the model at one time."""

    def __init__(self, model, region):
        def states(owners):
            return {each: copy_of(vars(each)) for each in owners if each.home == region}

        self.time = model.now
        self.region = copy.deepcopy(model.regions[region])
        self.accounts = states(account for account in model.accounts if account.state != "lost")
        self.groups = states(model.groups.values())

    def namesakes(self, model):
        """Its accounts whose names somebody else now has in another region."""
        return [
            account for account, saved in self.accounts.items()
            if saved["state"] != "released" and (holder := model.holder(account.name)) is not account
            and holder.home != self.region.name and holder.state not in ("released", "lost")]


def copy_of(state):
    return {key: copy.copy(value) if isinstance(value, list | set | dict) else value for key, value in state.items()}


def unlink(model, region):
    """Its accounts, groups and files are gone."""
    del model.regions[region]
    for account in model.accounts:
        if account.home == region:
            lose_account(model, account)
    for group in [group for group in model.groups.values() if group.home == region]:
        lose_group(model, group)
    lose_files(model, region, since=0)
    model.has_gone_back = True


def restore(model, region):
    backup = model.backups[region]
    namesakes = backup.namesakes(model)
    # The old mode of sign-up counts, and invitations work again until they expire.
    model.regions[region] = copy.deepcopy(backup.region)
    model.regions[region].forget("invitation")
    risk_messages(model, region, backup.time)
    lose_files(model, region, backup.time)
    for account in model.accounts:
        if account in namesakes:
            continue
        if account.home != region:
            if region in account.former_homes:
                # Its chat backup consists of files.
                account.saved = None
            if account in backup.accounts and account.state in ("released", "lost"):
                # No other region knows any more that it had moved away, so it may be back.
                account.state = "unknown"
        elif account in backup.accounts:
            take_account_back(account, backup.accounts[account])
        else:
            # It was created, or has moved in, after the backup.
            lose_account(model, account)
    for group in [group for group in model.groups.values() if group.home == region and group not in backup.groups]:
        lose_group(model, group)
    for group, saved in backup.groups.items():
        take_group_back(model, group, saved)
    model.has_gone_back = True


def take_account_back(account, saved):
    """Its state, password, blocks, tokens, reset links and files are the old ones."""
    later = copy.copy(account)
    vars(account).update(copy_of(saved), is_online=later.is_online, former_homes=later.former_homes)
    # A newer device must be linked again.
    account.devices = [device for device in later.devices if device in saved["devices"]]
    # A removed device and an old code work until a device of the account connects.
    for grant in account.open("device") + account.open("code"):
        if not later.grants.get(grant):
            del account.grants[grant]


def take_group_back(model, group, saved):
    """Newer members are out. Those who have gone, and an old link, are back until an admin's device repairs that."""
    later = copy.copy(group)
    vars(group).update(copy_of(saved))
    for member in saved["members"]:
        if member not in later.members or not member.exists:
            group.unseat(member)
            group.doubtful.append(member)
    if group.grants != later.grants:
        group.forget("group link")
    model.groups.setdefault(group.name, group)


def risk_messages(model, region, since):
    """Devices that have a newer message keep it, and the others never get it."""
    for message in model.messages:
        if message.time > since:
            message.at_risk += [reader for reader in message.due if region in (reader.home, message.chat.home)]


def lose_files(model, region, since):
    model.files = {time: file for time, file in model.files.items() if time < since or region not in file[1]}


def lose_account(model, account):
    account.state = "lost"
    for group in model.groups.values():
        if account in group.members:
            group.unseat(account)
            group.doubtful.append(account)
    for message in model.messages:
        message.due.pop(account, None)
        # Nobody can fetch the keys that open it.
        if message.author is account:
            message.due = {}


def lose_group(model, group):
    del model.groups[group.name]
    for message in model.messages:
        if message.chat is group:
            message.due = {}
