"""A bot with python-telegram-bot. It answers a text, reacts to it, and returns a file backwards."""

import os

from telegram.ext import Application, MessageHandler, filters

BASE, TOKEN = os.environ["BASE"], os.environ["TOKEN"]


async def answer(update, _):
    await update.message.set_reaction("👍")
    await update.message.reply_text(f"{update.message.from_user.username} said {update.message.text.upper()}")


async def return_file(update, _):
    content = await (await update.message.document.get_file()).download_as_bytearray()
    await update.message.reply_document(bytes(content[::-1]), filename=f"back {update.message.document.file_name}")


bot = Application.builder().token(TOKEN).base_url(BASE + "/bot").base_file_url(BASE + "/file/bot").build()
bot.add_handlers([MessageHandler(filters.TEXT, answer), MessageHandler(filters.Document.ALL, return_file)])
bot.run_polling()
