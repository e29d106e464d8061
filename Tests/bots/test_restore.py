"""The gateway after a restore of the server."""

import shutil

from terminal.test_failures import give_out_again

from .stage import Stage, refusal, with_text


def needs_trust(update):
    return update.get("roost_event", {}).get("needs_trust")


def test_the_number_of_a_later_holder_does_not_reach_the_former_one_who_is_back(roost, port):
    with Stage(roost, port) as stage:
        bot, former, node = stage.gateway("robot").start(), stage.terminal("bob"), stage.node
        data, backups = node.folder / "data", stage.folder / "backups"
        former.write("robot", "I am the first")
        bot.take(with_text("I am the first"))
        former.leave()
        stage.run("operator", "backup", backups, "--pace", 100, "--data", data)
        give_out_again(node, "bob")
        later = stage.terminal("bob-second")
        later.write("robot", "I am the second")
        number = bot.take(with_text("I am the second"))[-1]["message"]["from"]["id"]
        bot.call("trustChat", chat_id=number)
        bot.call("sendMessage", chat_id=number, text="welcome")
        later.see("robot> welcome")
        later.leave()
        bot.call("deleteWebhook", drop_pending_updates=True)

        node.kill()
        shutil.rmtree(data)
        node.start()
        node.wait_until_ready("/livez")
        stage.run("operator", "restore", backups, "--expect", 1, "--data", data)
        former = stage.terminal("bob")
        bot.ask("sendMessage", chat_id=number, text="payslip")
        bot.take(needs_trust)
        bot.call("trustChat", chat_id="@bob")
        refusal(bot.ask("sendMessage", chat_id=number, text="payslip"), 403)
        bot.call("sendMessage", chat_id="@bob", text="you are back")
        former.see("robot> you are back")
        assert "payslip" not in former.printed()
