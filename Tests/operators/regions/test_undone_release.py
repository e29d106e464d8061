"""A restore brings a name's former holder back. The files of the later holder are in another region."""

from harness import nodes
from operators.restoring.case import ask, upload

from .globe import person
from .lost_region import Pair


class UndoneRelease(Pair):
    def test_the_former_holder_deletes_no_file_of_the_later_one(self):
        self.back_up()
        self.release(self.asia, "bob")
        later = person(self.asia, "bob")
        paths = [nodes.random_file(self.folder, size) for size in (9, 10, 11)]
        first, second = (upload(self.europe, later.token, path) for path in paths[:2])
        self.come_back()

        def status(file):
            return ask(self.europe, f"GET /v1/media/{file}", self.ada.token).status

        # His own upload of the same bytes takes the place of the later holder's.
        upload(self.europe, self.bob.token, paths[1], days=1)
        own = upload(self.europe, self.bob.token, paths[2])
        for node, file in (self.asia, first), (self.europe, second), (self.europe, own):
            self.assertEqual(ask(node, f"DELETE /v1/media/{file}", self.bob.token).status, 204)
        self.assertEqual([status(file) for file in (first, second, own)], [200, 200, 404])
