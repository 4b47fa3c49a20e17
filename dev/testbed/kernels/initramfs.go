package kernels

import (
	"bufio"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/u-root/u-root/pkg/cpio"
)

//go:embed init.sh
var initScript []byte

// Initramfs describes the initial file system of a boot. The paths refer to files on the host.
type Initramfs struct {
	Init     []byte   // the script, for /bin/busybox sh
	Busybox  string   // a static binary
	Modules  []string // in dependency order; the guest's /modules/order lists them
	Test     string   // a static test binary, or ""; becomes /test in the guest
	Exporter string   // a static exporter binary, or ""; becomes /exporter
	Programs string   // a directory to copy into the guest's root, or ""
}

// Write writes a cpio archive. The archive is not compressed, because an emulated CPU takes longer
// to decompress it than to read it.
func (i Initramfs) Write(path string) (err error) {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("making the initramfs: %w", err)
	}
	defer func() {
		if err = errors.Join(err, file.Close()); err != nil {
			err = fmt.Errorf("writing the initramfs: %w", err)
		}
	}()
	var records []cpio.Record
	for _, dir := range []string{"bin", "proc", "sys", "dev", "tmp", "work", "root", "modules"} {
		records = append(records, cpio.Directory(dir, 0o755))
	}
	recorder := cpio.NewRecorder()
	add := func(name, path string) error {
		record, err := recorder.GetRecord(path)
		record.Name = name
		records = append(records, record)
		return err
	}
	err = add("bin/busybox", i.Busybox)
	order := ""
	for _, module := range i.Modules {
		err = errors.Join(err, add("modules/"+filepath.Base(module), module))
		order += filepath.Base(module) + "\n"
	}
	records = append(records, cpio.StaticFile("init", string(i.Init), 0o755), cpio.StaticFile("modules/order", order, 0o644))
	for name, path := range map[string]string{"test": i.Test, "exporter": i.Exporter} {
		if path != "" {
			err = errors.Join(err, add(name, path))
		}
	}
	if i.Programs != "" {
		err = errors.Join(err, filepath.WalkDir(i.Programs, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || path == i.Programs {
				return err
			}
			return add(strings.TrimPrefix(path, i.Programs+"/"), path)
		}))
	}
	if err != nil {
		return err
	}
	to := bufio.NewWriter(file)
	archive := cpio.Newc.Writer(to)
	return errors.Join(cpio.WriteRecords(archive, records), cpio.WriteTrailer(archive), to.Flush())
}
