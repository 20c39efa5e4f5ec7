"""The harness, with shell commands in place of brokers."""
import contextlib
import io
import os
import socket
import tempfile
import unittest

import harness


class Shell(harness.Node):
    name = 'shell'
    script = 'echo ready; exec sleep 60'

    @classmethod
    def prepare(cls) -> None:
        pass

    def command(self) -> list[str]:
        return ['sh', '-c', self.script]

    def storage_tool(self) -> list[str]:
        return ['false']


class Tally(unittest.TestCase):
    def test_an_exception_fails_the_check_and_so_does_no_case(self) -> None:
        tally = harness.Tally()
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertEqual(tally.close(), 1)
            tally.run(harness.expect_equal, 'the count', 1, 1)
            self.assertEqual(tally.close(), 0)
            tally.run(harness.expect_equal, 'the count', 1, 2)
            self.assertEqual(tally.close(), 1)
        self.assertRegex(output.getvalue(), r'the count: 1, and not 2\s+1 passed, 1 failed\n$')

    def test_a_skipped_case_is_not_counted(self) -> None:
        tally = harness.Tally()
        with contextlib.redirect_stdout(io.StringIO()) as output:
            tally.run(self.skipTest, 'no disk', name='full')
            tally.close()
        self.assertEqual(output.getvalue(), 'NOT RUN: full: no disk\n0 passed, 0 failed\n')


class Harness(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(harness.end_all)
        self.home = os.path.join(folder.name, 'home')

    def test_no_port_is_given_twice(self) -> None:
        self.assertEqual(len({port for _ in range(1000) for port in harness.free_ports(1)}), 1000)

    def test_the_address_follows_the_first_listener(self) -> None:
        node = Shell(self.home)
        node.configure({'listeners': 'SSL://localhost:1,CONTROLLER://127.0.0.1:2', 'num.partitions': None})
        self.assertEqual((node.bootstrap, node.ports), ('localhost:1', [1, 2]))
        with open(node.config) as file:
            self.assertNotIn('num.partitions', file.read())

    def test_start_fails_if_the_node_ends(self) -> None:
        node = Shell(self.home)
        node.script = 'exit 3'
        self.assertRaisesRegex(harness.BrokerError, 'ended with 3', node.start)

    def test_start_fails_if_formatting_fails(self) -> None:
        node = Shell(self.home)
        node.format_options = []
        self.assertRaisesRegex(harness.BrokerError, 'formatting ended with 1', node.start)

    def test_a_node_that_dies_of_sigterm_did_not_stop_cleanly(self) -> None:
        node = Shell(self.home)
        node.launch()
        harness.wait_for_log(node.process, node.log, 'ready', 30)
        self.assertFalse(node.stop())
        self.assertRaisesRegex(harness.BrokerError, 'ended with -15', harness.wait_for_log, node.process, node.log, 'stopped', 30)

    def test_a_node_that_has_crashed_did_not_stop_cleanly(self) -> None:
        node = Shell(self.home)
        with socket.create_server((node.host, node.port)), self.assertRaisesRegex(harness.BrokerError, 'ended with -9'), node.started():
            node.kill()

    def test_only_controllers_are_voters_and_only_brokers_serve_clients(self) -> None:
        cluster = harness.Cluster(Shell, self.home, roles={1: 'broker', 7: 'controller'})
        self.assertEqual(cluster.bootstrap, cluster.nodes[1].bootstrap)
        self.assertEqual(cluster.nodes[1].properties['controller.quorum.voters'], '7@' + cluster.nodes[7].bootstrap)


if __name__ == '__main__':
    unittest.main()
