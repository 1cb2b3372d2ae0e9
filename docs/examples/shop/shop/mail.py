"""Stands for a mail server."""

import logging


def log_mail(recipient: str, text: str) -> None:
    logging.getLogger("shop").info("mail to %s: %s", recipient, text)
