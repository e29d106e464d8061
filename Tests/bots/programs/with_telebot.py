"""The bot of with_telegram.py, with pyTelegramBotAPI."""

import os

from telebot import TeleBot, apihelper
from telebot.types import ReactionTypeEmoji

BASE, TOKEN = os.environ["BASE"], os.environ["TOKEN"]
apihelper.API_URL = BASE + "/bot{0}/{1}"
apihelper.FILE_URL = BASE + "/file/bot{0}/{1}"
bot = TeleBot(TOKEN)


@bot.message_handler(content_types=["text"])
def answer(message):
    bot.set_message_reaction(message.chat.id, message.id, [ReactionTypeEmoji("👍")])
    bot.reply_to(message, f"{message.from_user.username} said {message.text.upper()}")


@bot.message_handler(content_types=["document"])
def return_file(message):
    content = bot.download_file(bot.get_file(message.document.file_id).file_path)
    bot.send_document(message.chat.id, content[::-1], visible_file_name=f"back {message.document.file_name}")


bot.polling()
