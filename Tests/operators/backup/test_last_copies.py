"""Pruning takes nothing that a restore has left out unasked, or that only a damaged backup replaces."""

import shutil

import pytest

from harness import nodes
from harness.operating import admin_request
from operators.restoring.case import upload

from .followed_site import Site
from .test_bad_days import flip
from .test_setbacks import causes, expect_hold_until_accepted, nightly, numbers, save


@pytest.fixture
def site(roost, port):
    with Site(roost, port) as site:
        site.begin(1)
        upload(site.node, nodes.register(site.node, "alice"), nodes.random_file(site.folder, 50_000))
        back_up(site)
        yield site


def back_up(site, *options):
    site.ask("backup", *site.target, "--pace", 100, *options)


def test_a_restore_without_media_keeps_the_backup_with_files(site):
    back_up(site, "--without-media")
    assert "--number 1" in str(site.restore()["warnings"])
    site.wait_until_ready()
    expect_hold_until_accepted(site, "uncheckedBackup")


def test_a_restore_advises_a_backup_with_media_and_keeps_a_loss_without_its_note(site):
    back_up(site, "--without-media")
    admin_request(site.node, "/admin/v1/losses/unchecked-backup", {})
    for _ in range(2):
        back_up(site)
    advised = site.restore()["lastWholeNumber"]
    (site.backups / "backup-000004.spare").unlink()
    site.restore()
    assert (advised, causes(site)) == (1, ["uncheckedBackup"])


@pytest.mark.parametrize("keep", [back_up, save])
def test_a_restore_from_an_older_copy_of_the_target_keeps_what_it_has_not_seen(site, keep):
    older = shutil.copytree(site.backups, site.folder / "older")
    nodes.register(site.node, "bobby")
    keep(site)
    site.target = [older]
    site.restore()
    site.wait_until_ready()
    site.target = [site.backups]
    expect_hold_until_accepted(site, "uncheckedBackup")


def test_to_choose_an_older_backup_is_no_loss(site):
    back_up(site)
    nodes.register(site.node, "bobby")
    save(site)
    site.restore("--number", 1, "--without-changes")
    site.wait_until_ready()
    nightly(site)
    assert causes(site) == [] and numbers(site) == [3]


def test_a_monthly_backup_keeps_its_changes_beside_a_damaged_one(site):
    nodes.register(site.node, "bobby")
    save(site)
    back_up(site, "--full")
    for pack in site.backups.glob("backup-000002-*.pack"):
        flip(pack, 100)
    site.ask("backup", "prune", *site.target, "--keep", 1, "--keep-monthly", 2, code=2)
    site.restore("--number", 1)
    assert "bobby" in site.users()
