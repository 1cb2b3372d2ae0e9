from django.db import migrations, models


def enqueue(*_: object) -> None:
    from shop.tasks import note

    note.enqueue("from a migration")


class Migration(migrations.Migration):
    operations = (
        migrations.CreateModel(
            "Note",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("text", models.TextField(unique=True)),
            ],
        ),
        migrations.RunPython(enqueue),
    )
