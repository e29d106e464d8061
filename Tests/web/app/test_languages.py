"""The page in other languages than English."""

import pytest

from .devtools import Phone
from .review import review
from .world import same

LANGUAGE = "[document.documentElement.lang, document.dir]"


@pytest.mark.slow
def test_the_browsers_language_and_another_by_choice(world):
    mira, jonas = world.visit(world.new_name("mira"), locale="de-AT"), world.person("jonas", locale="fr-FR")
    mira.log_in().see("[role=alert]", "Name oder Passwort")
    mira.click(".tabs a", "Konto erstellen")
    mira.sign_up().open_chat(jonas.name)
    jonas.open_chat(mira.name)
    mira.tell(jonas, "Servus")
    mira.see(".perch", "Heute")
    # French has no catalog, so the days are English too.
    jonas.see(".perch", "Today")

    mira.go("settings")
    mira.push("Sprache")
    mira.see("dialog", "KI-Sprachmodell")
    review(mira, "language")
    mira.page.get_by_label("العربية").check()
    mira.push("Speichern")
    mira.see("h1", "الإعدادات")
    same(mira.page.evaluate(LANGUAGE), ["ar", "rtl"])
    mira.open_chat(jonas.name)
    mira.see(".perch", "اليوم")
    assert mira.see(".list").bounding_box()["x"] > mira.see(".room").bounding_box()["x"], "the layout is not mirrored"
    same(mira.see(".bubble > p").evaluate("(text) => getComputedStyle(text).direction"), "ltr")


def test_english_stands_in_for_a_catalog_that_does_not_come(world):
    mira = world.visit("mira", locale="ar")
    mira.see("button", "اللغة")
    mira.context.route("**/ar.json", lambda route: route.abort())
    mira.page.reload()
    mira.see("button:text-is('Language')")
    same(mira.page.evaluate(LANGUAGE), ["en", "ltr"])


@pytest.mark.slow
def test_a_push_speaks_the_chosen_language(world):
    mira = Phone(world, "mira")
    mira.page.evaluate("import('/languages/choice.js').then(({ saveChoice }) => saveChoice('de'))")
    mira.deliver_push('{"type": "ending"}')
    mira.shows("Öffne Roost")
