"""The bot of with_telegram.py, with aiogram."""

import logging
import os

from aiogram import Bot, Dispatcher, F
from aiogram.client.session.aiohttp import AiohttpSession
from aiogram.client.telegram import TelegramAPIServer
from aiogram.types import BufferedInputFile, ReactionTypeEmoji

BASE, TOKEN = os.environ["BASE"], os.environ["TOKEN"]
dispatcher = Dispatcher()


@dispatcher.message(F.text)
async def answer(message):
    await message.react([ReactionTypeEmoji(emoji="👍")])
    await message.reply(f"{message.from_user.username} said {message.text.upper()}")


@dispatcher.message(F.document)
async def return_file(message):
    content = (await message.bot.download(message.document)).read()
    await message.reply_document(BufferedInputFile(content[::-1], f"back {message.document.file_name}"))


logging.basicConfig()
dispatcher.run_polling(Bot(TOKEN, AiohttpSession(api=TelegramAPIServer.from_base(BASE))))
