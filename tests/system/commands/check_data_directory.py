"""Where `odradek serve` keeps its data, and that it does not start empty when they have gone with /tmp or a disk."""
import re

import harness
import machines
from machines import Failed, Machine

EMPTY_TMP = 'rm -rf /tmp/*'
WRITE = 'echo paid | odradek produce payments'
HAS_RECORD = '[[ $(odradek consume payments -o start -e) == paid ]]'
FORMAT = 'odradek storage format --ignore-formatted -t MkU3OEVBNTcwNTJENDM2Qg -c node.properties'
IS_EMPTY = '[[ $(odradek topic list) != *payments* ]]'


def serve(machine: Machine, options: str, script: str, environment: str = '') -> None:
    """Runs the script beside the broker, and stops the broker."""
    machine.run(f'env {environment} odradek serve {options} & odradek cluster health --wait 30s; {script}; kill $!; wait $!')


def refusal(machine: Machine, options: str, reason: str, environment: str = '') -> str:
    output = machine.run(f'code=0; env {environment} timeout 20 odradek serve {options} || code=$?; ((code == 1))')
    if reason not in output:
        raise Failed(f'the refusal lacks "{reason}": {output}')
    return output


def give_up_data(machine: Machine, error: str) -> None:
    machine.run('rm ' + ' '.join(re.findall(r'\S+/used-directory-\w+', error)))


def the_default_outlives_tmp() -> None:
    with Machine() as machine:
        machine.write('node.properties', 'node.id=4\n')
        machine.run('odradek storage format -t MkU3OEVBNTcwNTJENDM2Qg -c node.properties; ls .local/share/odradek/node-4/meta.properties')
        serve(machine, '-c node.properties', WRITE)
        machine.run(EMPTY_TMP)
        serve(machine, '-c node.properties', HAS_RECORD)
        refusal(machine, '', 'Set log.dirs', environment='-u HOME')


def data_in_kafkas_default_stay_in_use_and_are_missed() -> None:
    with Machine() as machine:
        machine.write('node.properties', 'node.id=1\n')
        machine.run('odradek kafka-storage format -t MkU3OEVBNTcwNTJENDM2Qg -c node.properties')
        serve(machine, '', f'{WRITE}; ls /tmp/kafka-logs/payments-0')
        machine.run(EMPTY_TMP)
        give_up_data(machine, refusal(machine, '', '/tmp was emptied'))
        serve(machine, '', f'{IS_EMPTY}; ls .local/share/odradek/node-1')


def a_deleted_directory_starts_anew_also_without_a_home() -> None:
    with Machine() as machine:
        machine.run('mkdir -m 1777 /var/tmp')
        options = '--set log.dirs=/tmp/data'
        serve(machine, options, WRITE, environment='-u HOME')
        machine.run('rm -r /tmp/data')
        serve(machine, options, IS_EMPTY, environment='-u HOME')
        machine.run('mount -t tmpfs rebooted /tmp')
        refusal(machine, options, '/tmp was emptied', environment='-u HOME')


def a_disk_that_is_not_mounted_is_not_formatted() -> None:
    with Machine() as machine:
        options = '--set log.dirs=/disk/logs'
        machine.run('mkdir /disk /shelf; mount -t tmpfs disk /shelf; mount --bind /shelf /disk')
        serve(machine, options, WRITE)
        machine.run('umount /disk')
        refusal(machine, options, 'nothing is mounted at /disk')
        machine.run('[[ -z $(ls -A /disk) ]]; mount -t tmpfs other /disk')
        refusal(machine, options, '/disk is another file system')
        machine.run('umount /disk; mount --bind /shelf /disk')
        serve(machine, options, HAS_RECORD)


def the_disk_is_missed_with_the_home_on_it_or_another_home_or_user() -> None:
    with Machine() as machine:
        options = '--set log.dirs=/disk/logs'
        machine.run('mkdir -m 1777 /var/tmp /disk; mount -t tmpfs disk /disk')
        as_user = 'HOME=/disk setpriv --reuid 1000 --regid 1000 --clear-groups'
        serve(machine, options, WRITE, environment=as_user)
        machine.run('umount /disk')
        for environment in (as_user, as_user.replace('/disk', '/tmp'), 'SUDO_UID=1000'):
            refusal(machine, options, 'nothing is mounted at /disk', environment)


def a_disk_of_fstab_is_missed_without_an_earlier_start() -> None:
    with Machine() as machine:
        machine.write('/etc/fstab', '# disks\nLABEL=root / ext4 defaults 0 1\nLABEL=data\t/my\\040disk ext4 nofail 0 2\n/swap none swap sw\n')
        machine.write('node.properties', 'log.dirs=/my disk/logs\n')
        machine.run('mkdir "/my disk"')
        refusal(machine, '-c node.properties', 'nothing is mounted at /my disk')
        machine.run(f'if {FORMAT}; then false; fi; mount -t tmpfs disk "/my disk"')
        serve(machine, '-c node.properties', WRITE)


def a_start_script_formats_no_empty_mount_point() -> None:
    with Machine() as machine:
        machine.write('node.properties', 'node.id=1\nlog.dirs=/first/logs,/second/logs\n')
        machine.run(f'for disk in /first /second; do mkdir $disk; mount -t tmpfs disk $disk; done; {FORMAT}')
        serve(machine, '-c node.properties', WRITE)
        machine.run(f'{FORMAT}; umount /second; if {FORMAT}; then false; fi; mount -t tmpfs new /second; {FORMAT}')
        machine.run(f'umount /first; if {FORMAT}; then false; fi; [[ -z $(ls -A /first) ]]; mount -t tmpfs new /first')
        give_up_data(machine, machine.run(f'if {FORMAT}; then false; fi'))
        machine.run(FORMAT)
        serve(machine, '-c node.properties', IS_EMPTY)
        machine.run('umount /first; ' + FORMAT.replace('storage', 'kafka-storage'))


def another_node_id_starts_only_beside_a_running_node() -> None:
    with Machine() as machine:
        serve(machine, '', WRITE)
        refusal(machine, '--set node.id=0', 'set node.id=1 and log.dirs=/user/.local/share/odradek/node-1')
        machine.start('odradek serve --set listeners=PLAINTEXT://localhost:9192').wait_for('Kafka Server started')
        serve(machine, '--set node.id=0', IS_EMPTY)


def kafkas_default_is_missed_after_a_cleaner_unless_it_is_named() -> None:
    with Machine() as machine:
        named = '--set log.dirs=/tmp/kafka-logs'
        serve(machine, named, WRITE)
        serve(machine, '', HAS_RECORD)
        machine.run('rm -r /tmp/kafka-logs')
        refusal(machine, '', 'cleaner')
        serve(machine, named, IS_EMPTY)
        machine.run('rm -r /tmp/kafka-logs')
        serve(machine, '', IS_EMPTY)


def main() -> int:
    harness.Odradek.prepare()
    if not machines.are_possible():
        return 0
    stories = (the_default_outlives_tmp, data_in_kafkas_default_stay_in_use_and_are_missed, a_deleted_directory_starts_anew_also_without_a_home,
               a_disk_that_is_not_mounted_is_not_formatted, the_disk_is_missed_with_the_home_on_it_or_another_home_or_user,
               a_disk_of_fstab_is_missed_without_an_earlier_start, a_start_script_formats_no_empty_mount_point,
               another_node_id_starts_only_beside_a_running_node, kafkas_default_is_missed_after_a_cleaner_unless_it_is_named)
    return harness.run_cases(stories, at_once=3)


if __name__ == '__main__':
    harness.run(main)
