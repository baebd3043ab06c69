"""A Celery application that subscribes when it is imported. Its broker is the directory BROKER."""

import os
from pathlib import Path

from celery import Celery
from store_client import Client

broker = os.environ["BROKER"]
folders = dict.fromkeys(["data_folder_in", "data_folder_out", "control_folder"], broker)
app = Celery("tasks", broker="filesystem://", broker_transport_options=folders)
config = Client().config("g", "n", instance="i")


@app.task(name="report")
def report(path):
    Path(path).write_text(config.current.content)
