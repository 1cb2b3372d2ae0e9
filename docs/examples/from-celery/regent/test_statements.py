from unittest import TestCase, mock

from statements import regent, send_all

from regent.testing import capture


class Statements(TestCase):
    def test_each_customer_gets_one(self) -> None:
        with capture(regent) as jobs, mock.patch("services.mail") as mail, mock.patch("services.report") as report:
            report.return_value = None  # a step's result is stored as JSON
            send_all.enqueue()
            jobs.run()
        self.assertEqual([call.args[0] for call in mail.call_args_list], [7, 8])
        report.assert_called_once_with(4)
