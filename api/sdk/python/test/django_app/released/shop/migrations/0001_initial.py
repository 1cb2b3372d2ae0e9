import os
from pathlib import Path

from django.db import migrations, models

# The manual's recipe for installing the schema.
recipe = [migrations.RunSQL([Path(os.environ["SCHEMA"]).read_text()])] if "SCHEMA" in os.environ else []


class Migration(migrations.Migration):
    operations = (*recipe, migrations.CreateModel("Order", [("id", models.IntegerField(primary_key=True))]))
