from unittest import TestCase, mock

from statements import app, send_all


class Statements(TestCase):
    def test_each_customer_gets_one(self) -> None:
        app.conf.task_always_eager = True
        with mock.patch("services.mail") as mail, mock.patch("services.report") as report:
            send_all()
        self.assertEqual([call.args[0] for call in mail.call_args_list], [7, 8])
        report.assert_called_once_with(4)
