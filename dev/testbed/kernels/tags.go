package kernels

import (
	"bytes"
	"context"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Clang records the annotation __rcu as a type tag in a kernel's BTF, and the verifier is stricter about
// tagged pointers. GKE and Talos have such kernels, but Debian builds with GCC. This file adds the tags
// to a finished image.

// rcuFields returns the __rcu pointers among the fields in bpf/headers/kernel.h.
func rcuFields() []string {
	return []string{
		"possible_net_t.net", "task_struct.cgroups", "task_struct.real_parent", "task_struct.cred", "files_struct.fdt", "mm_struct.exe_file",
	}
}

// writeTaggedKernel writes a tagged copy of an amd64 kernel as an ELF file, which QEMU can boot.
func writeTaggedKernel(ctx context.Context, image, tagged string) error {
	kernel, err := decompressKernel(ctx, image)
	if err != nil {
		return err
	}

	file, err := elf.NewFile(bytes.NewReader(kernel))
	if err != nil {
		return err
	}
	section := file.Section(".BTF")
	if section == nil {
		return errors.New("the kernel has no BTF")
	}

	if err := splitBTF(kernel[section.Offset:][:section.Size]).tagFields(rcuFields()); err != nil {
		return err
	}
	return os.WriteFile(tagged, kernel, 0o644)
}

// decompressKernel returns the payload of a bzImage (Documentation/arch/x86/boot.rst).
func decompressKernel(ctx context.Context, path string) ([]byte, error) {
	const setupSectors, payloadOffset, payloadLength = 0x1f1, 0x248, 0x24c

	image, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	start := (uint32(image[setupSectors])+1)*512 + readWord(image, payloadOffset)
	payload := image[start:][:readWord(image, payloadLength)-4] // The last word is the decompressed size.

	cmd := exec.CommandContext(ctx, "zstd", "--decompress")
	cmd.Stdin = bytes.NewReader(payload)
	kernel, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("decompressing the kernel with zstd: %w", err)
	}
	return kernel, nil
}

func readWord(b []byte, offset int) uint32 { return binary.LittleEndian.Uint32(b[offset:]) }

// These constants are from include/uapi/linux/btf.h. A type and a member of a struct each have three words.
const (
	kindInt, kindPointer, kindArray, kindStruct, kindUnion, kindEnum = 1, 2, 3, 4, 5, 6
	kindTypedef, kindFunc, kindFuncProto, kindVar, kindDatasec       = 8, 12, 13, 14, 15
	kindDeclTag, kindTypeTag, kindEnum64                             = 17, 18, 19

	recordSize = 12
)

// btfType is the record of a type, followed by its members.
type btfType []byte

func (t btfType) kind() uint32   { return readWord(t, 4) >> 24 & 0x1f }
func (t btfType) target() uint32 { return readWord(t, 8) }

func (t btfType) size() int {
	members := int(readWord(t, 4) & 0xffff)
	switch t.kind() {
	case kindInt, kindVar, kindDeclTag:
		return recordSize + 4
	case kindArray:
		return 2 * recordSize
	case kindEnum, kindFuncProto:
		return recordSize + 8*members
	case kindStruct, kindUnion, kindDatasec, kindEnum64:
		return recordSize + recordSize*members
	}
	return recordSize
}

func (t btfType) overwrite(name, kind, target uint32) {
	for i, word := range []uint32{name, kind << 24, target} {
		binary.LittleEndian.PutUint32(t[4*i:], word)
	}
}

// rawBTF edits BTF in place, because the section can't grow, and because modules refer to its type IDs.
type rawBTF struct {
	types []btfType // indexed by type ID
	names []byte
}

func splitBTF(section []byte) rawBTF {
	const headerLength, typesOffset, typesLength, namesOffset = 4, 8, 12, 16

	body := section[readWord(section, headerLength):]
	void := make(btfType, recordSize)
	b := rawBTF{types: []btfType{void}, names: body[readWord(section, namesOffset):]}

	rest := btfType(body[readWord(section, typesOffset):][:readWord(section, typesLength)])
	for ; len(rest) > 0; rest = rest[rest.size():] {
		b.types = append(b.types, rest[:rest.size()])
	}
	return b
}

// readName returns the name of a type or a member.
func (b rawBTF) readName(record []byte) string {
	name, _, _ := bytes.Cut(b.names[readWord(record, 0):], []byte{0})
	return string(name)
}

// tagFields turns each field into a pointer with the tag "rcu". The new types replace the records of ACPI
// functions, to which nothing refers.
func (b rawBTF) tagFields(fields []string) error {
	var spare []uint32
	for id, t := range b.types {
		if t.kind() == kindFunc && strings.HasPrefix(b.readName(t), "acpi_ut_") {
			spare = append(spare, uint32(id))
		}
	}
	rcu := bytes.Index(b.names, []byte("\x00rcu\x00")) + 1
	if rcu == 0 || len(spare) < 2*len(fields) {
		return errors.New("the BTF has no room for the tags")
	}

	for i, field := range fields {
		member := b.findField(field)
		if member == nil {
			return fmt.Errorf("the BTF has no field %s", field)
		}

		tag := spare[2*i]
		pointer := spare[2*i+1]
		b.types[tag].overwrite(uint32(rcu), kindTypeTag, b.types[readWord(member, 4)].target())
		b.types[pointer].overwrite(0, kindPointer, tag)
		binary.LittleEndian.PutUint32(member[4:], pointer)
	}
	return nil
}

// findField returns the record of a member such as task_struct.cred, or nil.
func (b rawBTF) findField(field string) []byte {
	typeName, memberName, _ := strings.Cut(field, ".")
	for _, t := range b.types {
		if b.readName(t) != typeName {
			continue
		}
		if member := b.findMember(t, memberName); member != nil {
			return member
		}
	}
	return nil
}

// findMember also searches behind typedefs and in anonymous structs.
func (b rawBTF) findMember(t btfType, name string) []byte {
	if t.kind() == kindTypedef {
		return b.findMember(b.types[t.target()], name)
	}
	if t.kind() != kindStruct {
		return nil
	}

	for member := range slices.Chunk(t[recordSize:], recordSize) {
		switch b.readName(member) {
		case name:
			return member
		case "":
			if nested := b.findMember(b.types[readWord(member, 4)], name); nested != nil {
				return nested
			}
		}
	}
	return nil
}
