"""Checks the exit code of `oklog import`."""
import pathlib
import shutil
import unittest

import oklog


class Import(oklog.Case):
    def test_an_import_fails_if_it_is_given_the_data_files_of_this_program(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(b"order 1 paid\norder 2 paid\n")
        oklog.until(lambda: list(pathlib.Path(self.where).rglob("store/*.flushed")), "a data file")
        saved = pathlib.Path(self.where, "saved")
        saved.mkdir()
        shutil.copy(next(pathlib.Path(self.where).rglob("store/*.flushed")), saved)
        done = oklog.run("import", str(saved), n.durable)
        self.assertEqual(done.returncode, 1, done)
        self.assertIn(b"Restoring by copying files", done.stderr)


if __name__ == "__main__":
    unittest.main()
