"""The shop's tables. They are in the same database as Regent, so one transaction can change both."""

import os
from datetime import datetime
from typing import Literal

from sqlalchemy import DateTime, Engine, create_engine, make_url
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "orders"

    id: Mapped[int] = mapped_column(primary_key=True)
    customer: Mapped[str]
    product: Mapped[str]
    cents: Mapped[int]
    status: Mapped[Literal["placed", "paid", "canceled"]]
    paid_at: Mapped[datetime | None] = mapped_column(DateTime(timezone=True))
    job: Mapped[str] = mapped_column(default="")  # the reference of the job that fulfills it


class Account(Base):
    __tablename__ = "accounts"

    customer: Mapped[str] = mapped_column(primary_key=True)
    points: Mapped[int]


def connect(url: str) -> Engine:
    return create_engine(make_url(url).set(drivername="postgresql+psycopg"), pool_pre_ping=True)


if __name__ == "__main__":
    Base.metadata.create_all(connect(os.environ["DATABASE_URL"]))
