"""Answers /ping. Run: BASE=http://127.0.0.1:8081 TOKEN=2871:Zk3… python3 bot.py"""

import os

from telegram import Update
from telegram.ext import Application, CommandHandler


async def ping(update: Update, _: object) -> None:
    if update.message:
        await update.message.reply_text("pong")


base, token = os.environ["BASE"], os.environ["TOKEN"]
bot = Application.builder().token(token).base_url(f"{base}/bot").base_file_url(f"{base}/file/bot").build()
bot.add_handler(CommandHandler("ping", ping))
bot.run_polling()
