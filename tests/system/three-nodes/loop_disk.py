"""A real file system on a loop device, which loses power, stalls or fails writes. Needs root and a mount namespace of its own."""
import fcntl
import os
import struct
import subprocess

# linux/fs.h, and the same number in ext4 and XFS.
FREEZE, THAW, SHUT_DOWN = 0xC0045877, 0xC0045878, 0x8004587D
WITHOUT_JOURNAL_FLUSH = 2
MEGABYTES = 400  # XFS wants 300


class Mount:
    """A new file system of `kind` in the sparse file `image`."""

    def __init__(self, image: str, path: str, kind: str, megabytes: int) -> None:
        self.image, self.path = image, path
        os.makedirs(path, exist_ok=True)
        with open(image, 'wb') as file:
            file.truncate(megabytes << 20)
        subprocess.run([f'mkfs.{kind}', '-q', image], check=True)
        self.mount()

    def mount(self) -> None:
        subprocess.run(['mount', '-o', 'loop', self.image, self.path], check=True)

    def unmount(self) -> None:
        subprocess.run(['umount', self.path], check=True)

    def control(self, request: int, argument: int = 0) -> None:
        # Otherwise the call would reach the machine's own disk.
        if not os.path.ismount(self.path):
            raise RuntimeError(f'{self.path} is not mounted')
        descriptor = os.open(self.path, os.O_RDONLY)
        try:
            fcntl.ioctl(descriptor, request, struct.pack('I', argument))
        finally:
            os.close(descriptor)


class LoopDisk:
    """The file system at `path`. Its image lies in a second one, which plays the device."""

    def __init__(self, path: str, kind: str) -> None:
        self.device = Mount(path + '.image', path + '.device', 'ext4', MEGABYTES + 100)
        self.files = Mount(os.path.join(self.device.path, 'image'), path, kind, MEGABYTES)
        self.ballast = os.path.join(self.device.path, 'ballast')
        self.is_stalled = False

    def cut_power(self) -> None:
        """What the device does not have is lost, and all calls fail until remount()."""
        self.files.control(SHUT_DOWN, WITHOUT_JOURNAL_FLUSH)

    def remount(self) -> None:
        self.files.unmount()
        self.files.mount()

    def stall(self) -> None:
        """The device completes no write until resume()."""
        self.device.control(FREEZE)
        self.is_stalled = True

    def resume(self) -> None:
        if self.is_stalled:
            self.device.control(THAW)
        self.is_stalled = False

    def fail_writes(self) -> None:
        """The device fails the writes of blocks that it has never had, until repair()."""
        with open(self.ballast, 'wb') as file:
            size, step = 0, 1 << 26
            while step >= 4096:
                try:
                    os.posix_fallocate(file.fileno(), size, step)
                    size += step
                except OSError:
                    step //= 2

    def repair(self) -> None:
        os.unlink(self.ballast)

    def remove(self) -> None:
        self.resume()
        self.files.unmount()
        self.device.unmount()
        os.unlink(self.device.image)
