"""Stands for the rest of the application, which is the same with both libraries."""


def customers() -> list[tuple[int, str]]:
    return [(7, "de"), (8, "en")]


def orders(customer: int) -> list[str]:
    return ["kettle", "teapot"]


def render(order: str, language: str) -> str:
    return f"{order} ({language})"


def mail(customer: int, pages: list[str]) -> None:
    print("statement for", customer, pages)


def alert(customer: int, error: str) -> None:
    print("no statement for", customer, "because of", error)


def report(pages: int) -> None:
    print("mailed", pages, "pages")
