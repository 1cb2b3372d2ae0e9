import os
import queue
import threading

from regent import Regent

regent = Regent.start(os.environ["DATABASE_URL"], migrate=bool(os.environ.get("MIGRATE")))

if os.environ.get("CONFIGURE"):
    regent.queue("orders").configure(retry_limit=7)

handled: queue.SimpleQueue[object] = queue.SimpleQueue()
if os.environ.get("WORKER"):
    arguments = "mail", lambda message: handled.put(message.value)
    threading.Thread(target=regent.consume, args=arguments, daemon=True).start()
