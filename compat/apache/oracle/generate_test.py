"""The generator: a seed is a sequence, every request can be sent, every API is drawn at its lowest and its highest version."""
import unittest

import codec
import schema
import steps
import generate_pipelines
import generate_protocols
from generate import Generator, WEIGHTS
from world import Producer, TOPICS


class Nobody:
    """A broker that has answered nothing."""
    scope, answers, topic_ids, cluster_id = 'ep1-', {}, {}, 'cluster'


SERVED = {name: schema.APIS[name].versions for name in WEIGHTS}


def drawn(seed, count):
    generator = Generator(seed, SERVED, Nobody)
    for _ in range(count):
        step = generator.next()
        yield from getattr(step, 'steps', [step])


class GenerateTest(unittest.TestCase):
    def test_a_seed_is_a_sequence(self):
        self.assertEqual([str(step) for step in drawn(7, 200)], [str(step) for step in drawn(7, 200)])
        self.assertNotEqual([str(step) for step in drawn(7, 200)], [str(step) for step in drawn(8, 200)])

    def test_every_request_can_be_sent_and_every_api_is_drawn(self):
        versions = set()
        for step in drawn(1, 8000):
            codec.request_frame(step.api, step.version, step.number, step.client_id, steps.resolve(step.value, Nobody))
            versions.add((step.api.name, step.version))
        for name, (first, last) in SERVED.items():
            self.assertTrue({(name, first), (name, last)} <= versions, name)


    def test_pipelines(self):
        """Sequences go on within one; connections at work at the same time have no topic in common."""
        generator, runs, several = Generator(3, SERVED, Nobody), 0, 0
        generator.world.partition_counts = dict.fromkeys(TOPICS, 2)
        generator.world.producers = [Producer(1, None, 0)]
        for _ in range(500):
            streams = generate_pipelines.pipelined(generator).streams
            touched = [{topic['name'] for step in stream if step.api.name == 'Produce' for topic in step.value['topic_data']} for stream in streams]
            if len(streams) > 1:
                several += 1
                self.assertEqual(sum(map(len, touched)), len(set().union(*touched)))
            batches = [batch for step in streams[0] if step.api.name == 'Produce' for topic in step.value['topic_data']
                       for partition in topic['partition_data'] for batch in partition['records'].batches]
            runs += [batch['sequence'] for batch in batches if batch.get('sequence', 0) > 0] != []
            self.assertEqual(generator.world.producers[0].sequences, {})
        self.assertGreater(min(runs, several), 30)

    def test_of_a_cluster_node_1_leads_what_requests_create(self):
        generator, created, elsewhere = Generator(5, SERVED, Nobody, cluster=True), 0, 0
        for _ in range(2000):
            step = generator.next()
            for each in getattr(step, 'steps', [step]):
                elsewhere += each.node != 1
                self.assertFalse(each.silent)
                for topic in each.value['topics'] or () if each.api.name == 'CreateTopics' else ():
                    self.assertNotIn((topic['num_partitions'], topic['replication_factor']), ((3, 1), (1, 1), (-1, -1)) if not topic.get('assignments') else ())
                    created += all(place['broker_ids'] == [1, 2, 3] for place in topic.get('assignments') or [{'broker_ids': ()}])
        self.assertGreater(min(created, elsewhere), 50)

    def test_episodes_of_groups_draw_each_of_their_apis_also_when_all_is_denied(self):
        served = {name: api.versions for name, api in schema.APIS.items()}
        denied = {'error_code': 30, 'topics': [{'error_code': 29, 'partitions': []}]}
        names = set()
        for seed in range(len(generate_protocols.STORIES)):
            generator = generate_protocols.ProtocolGenerator(seed, served, has_acls=True)
            for _ in range(300):
                step = generator.next()
                codec.request_frame(step.api, step.version, step.number, step.client_id, steps.resolve(step.value, Nobody))
                generator.observe(step, denied, {}, Nobody.scope, step.hasty)
                names.add(step.api.name)
        self.assertEqual(set(generate_protocols.APIS) - names, {'ShareFetch', 'ShareAcknowledge'})  # only members send these


if __name__ == '__main__':
    unittest.main()
