"""Opens the sample of records_story.py. Neither the authority nor the provider runs."""

import datetime
import json
import pathlib
from typing import Any

from released.requesting import data_of, request

from . import archive, idling
from .expecting import expect
from .records_story import ACME, RecordsStage
from .stage import PASSWORD


class RecordsCopy(RecordsStage):
    def __init__(self, roost: pathlib.Path, sample: pathlib.Path, contents: dict[str, Any]) -> None:
        # The provider's ticket lasts ten minutes, so this check fails at once if the node has the real clock.
        super().__init__(roost, datetime.datetime.fromisoformat(contents["time"]) + datetime.timedelta(seconds=10))
        self.contents, self.codes, self.tokens = contents, contents["codes"], contents["tokens"]
        archive.unpack(sample, self.folder)
        self.steps = [
            self.find_the_records, self.finalize_and_find_them_again, self.log_in_by_ticket_and_links,
            self.use_invitations, self.keep_https]

    def refusal(self, path: str, body: Any) -> str | None:
        return json.loads(request(self.node.url, "POST", path, body=body)[1]).get("error", {}).get("code")

    def find_the_records(self) -> None:
        self.restart()
        self.node.wait_until_ready()
        expect(self.answers(), self.contents["answers"], "answers")

    def finalize_and_find_them_again(self) -> None:
        idling.finalize(self)
        idling.wait_until_idle(self)
        self.stop_nodes()
        self.restart()
        self.node.wait_until_ready()
        # Finalizing has added to the audit list.
        recorded = {name: answer for name, answer in self.contents["answers"].items() if name != "audit"}
        expect(self.answers(), recorded, "answers")
        # A new token joins the stored list, which must be readable for that.
        self.admin("join-tokens", {})

    def log_in_by_ticket_and_links(self) -> None:
        self.api("", "POST", "/v1/sessions", {"name": "sven", "password": self.codes["ticket"]})
        self.admin("users/sven/take-back", {})
        second = {"name": "sven2", "ticket": self.codes["ticket"]}
        expect(self.refusal("/v1/sso/users", second), "ALREADY_CONNECTED", "a second account")
        expect(self.admin("import", {"users": [{"name": "ines"}]}), {"users": [{"result": "waiting"}]}, "import")
        for name in "ada", "ines":
            body = {"code": self.codes[f"reset of {name}"], "password": "another horse"}
            self.api("", "POST", "/v1/password-reset", body)
            self.api("", "POST", "/v1/sessions", {"name": name, "password": "another horse"})
            expect(self.refusal("/v1/password-reset", body), "BAD_RESET_LINK", "a used link")

    def use_invitations(self) -> None:
        self.sign_up("fourth", self.codes["for four"])
        expect(self.sign_up("friend", self.codes["of ada"]), {"inviter": "ada", "groupsNotJoined": None}, "friend")
        self.api("friend", "GET", f"/v1/groups/{self.codes['group']}")
        stranger = {"name": "stranger", "password": PASSWORD}
        expect(self.refusal("/v1/users", stranger), "INVITATION_NEEDED", "no invitation")
        for name in "for four", "revoked":
            expect(self.refusal("/v1/users", stranger | {"invitation": self.codes[name]}), "BAD_INVITATION", name)

    def keep_https(self) -> None:
        for has_copy in True, False:
            if not has_copy:
                (data_of(self.node) / "certificate").unlink()
            self.restart(*ACME)
            expect(self.certificate(), self.contents["certificate"], "certificate")
            self.stop_nodes()
            expect("using the certificate" in self.log(), not has_copy, "the node needs the cluster's certificate")
