/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Decides at the entry of a system call whether a path leads to an ordinary file.
 *
 * The kernel has not resolved the path yet, and a hook on the call's exit would slow down every
 * open. So this code follows the path through the kernel's directory cache and mount tree. It gives
 * up at a symbolic link, at a directory that is not cached, and when it has used its budget. */
#pragma once

#include "task.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

/* include/linux/types.h */
struct list_head___walk {
	void *next;
};

struct hlist_bl_node___walk {
	void *pprev;
};

/* include/linux/dcache.h */
struct dentry___walk {
	struct hlist_bl_node___walk d_hash;
	struct inode *d_inode;
	struct super_block *d_sb;
	struct list_head___walk d_children, d_sib;
	struct list_head___walk d_subdirs, d_child; /* before 6.8 */
};

/* include/linux/mount.h, fs/mount.h */
struct vfsmount {
	struct dentry *mnt_root;
};

struct mount {
	struct dentry *mnt_mountpoint;
	struct vfsmount mnt;
	struct list_head___walk mnt_mounts, mnt_child;
};

/* include/linux/path.h, fs_struct.h */
struct path___walk {
	struct vfsmount *mnt;
};

struct fs_struct {
	struct path root, pwd;
};

struct task_struct___walk {
	struct fs_struct *fs;
};

#pragma clang attribute pop

#define AT_FDCWD -100
#define S_IFMT 0170000
#define S_IFDIR 0040000
#define S_IFLNK 0120000
#define PROC_SUPER_MAGIC 0x9fa0
#define CGROUP_SUPER_MAGIC 0x27e0eb
#define CGROUP2_SUPER_MAGIC 0x63677270

/* All walks on a CPU share WALK_BATCH² steps per second, so that a container can't make the probe slow
 * enough to be paused. */
#define WALK_BATCH 128
#define WALK_REFILL 1000000000 /* ns */

enum walk_state { BEGIN_NAME, FIND_CHILD, FIND_MOUNT, ORDINARY, NOT_PROVEN };

struct walk {
	const char *rest;      /* the part of the path that remains */
	const char *file_name; /* the path's last element */
	struct dentry *root, *dentry;
	struct mount *mount;
	void *head, *node; /* the list that is being searched, and the current candidate */
	u64 matched;       /* how many bytes of the candidate's name are equal to the wanted name */
	u64 refilled_at;
	u32 budget;
	u32 state;
};

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(u32));
	__uint(value_size, sizeof(struct walk)); /* Go bindings cannot hold pointers */
} walks SEC(".maps");

static __always_inline struct walk *this_walk(void)
{
	u32 zero = 0;

	return bpf_map_lookup_elem(&walks, &zero);
}

static __always_inline char char_at(const void *address)
{
	char c = 0;

	bpf_probe_read_kernel(&c, 1, address);
	return c;
}

/* The heads and nodes of all kinds of lists begin with the pointer to the next node. */
static __always_inline void next_candidate(struct walk *w)
{
	bpf_probe_read_kernel(&w->node, sizeof(w->node), w->node);
	w->matched = 0;
}

static __always_inline void begin_search(struct walk *w, void *head)
{
	w->head = head;
	w->node = head;
	next_candidate(w);
}

static __always_inline bool search_has_ended(struct walk *w) { return !w->node || w->node == w->head; }

static __always_inline enum walk_state enter_dentry(struct walk *w, struct dentry *dentry)
{
	w->dentry = dentry;
	begin_search(w, &w->mount->mnt_mounts);
	return FIND_MOUNT;
}

static __always_inline bool is_on_ordinary_file_system(struct dentry___walk *dentry)
{
	struct super_block *sb = FIELD(COPIED, dentry->d_sb);
	unsigned long magic = FIELD(COPIED, sb->s_magic);

	return magic && magic != PROC_SUPER_MAGIC && magic != CGROUP_SUPER_MAGIC && magic != CGROUP2_SUPER_MAGIC;
}

static __always_inline enum walk_state enter_parent(struct walk *w)
{
	struct mount *mount = w->mount;
	struct dentry *dentry = w->dentry;

	if (dentry == w->root || dentry == FIELD(COPIED, mount->mnt.mnt_root))
		return NOT_PROVEN;
	return enter_dentry(w, FIELD(COPIED, dentry->d_parent));
}

/* Examines the place that the walk has reached, and turns to the next element of the path. */
static __always_inline enum walk_state begin_name(struct walk *w)
{
	struct dentry___walk *dentry = (void *)w->dentry;
	struct inode *inode = FIELD(COPIED, dentry->d_inode);
	u16 type = inode ? FIELD(COPIED, inode->i_mode) & S_IFMT : 0;
	char name[3] = {};

	if (type == S_IFLNK || !is_on_ordinary_file_system(dentry))
		return NOT_PROVEN;
	if (w->rest > w->file_name)
		return ORDINARY;
	if (type != S_IFDIR)
		return NOT_PROVEN;

	bpf_probe_read_kernel(name, sizeof(name), w->rest);
	if (name[0] == '/' || (name[0] == '.' && name[1] == '/')) {
		w->rest++;
		return BEGIN_NAME;
	}
	if (name[0] == '.' && name[1] == '.' && name[2] == '/') {
		w->rest += 2;
		return enter_parent(w);
	}

	if (core_field_exists(dentry->d_children))
		begin_search(w, (void *)dentry + core_field_offset(dentry->d_children));
	else
		begin_search(w, (void *)dentry + core_field_offset(dentry->d_subdirs));
	return FIND_CHILD;
}

/* Compares one byte of the name of one of the directory's children. */
static __always_inline enum walk_state find_child(struct walk *w)
{
	struct dentry___walk *child = w->node;
	char found, wanted;

	/* A file that is not cached is no mount point, so it is on its directory's file system. */
	if (search_has_ended(w))
		return w->rest == w->file_name ? ORDINARY : NOT_PROVEN;

	if (core_field_exists(child->d_sib))
		child = w->node - core_field_offset(child->d_sib);
	else
		child = w->node - core_field_offset(child->d_child);

	found = char_at(FIELD(COPIED, ((struct dentry *)child)->d_name.name) + w->matched);
	wanted = char_at(w->rest + w->matched);
	if (wanted == '/')
		wanted = 0;

	if (found && found == wanted) {
		w->matched++;
		return FIND_CHILD;
	}
	if (found != wanted || !FIELD(COPIED, child->d_hash.pprev)) { /* a deleted child is not hashed */
		next_candidate(w);
		return FIND_CHILD;
	}

	w->rest += w->matched;
	return enter_dentry(w, (void *)child);
}

/* Checks whether one of the child mounts covers the place that the walk has reached. */
static __always_inline enum walk_state find_mount(struct walk *w)
{
	struct mount *child = w->node;

	if (search_has_ended(w))
		return BEGIN_NAME;

	child = w->node - core_field_offset(child->mnt_child);
	if (FIELD(COPIED, child->mnt_mountpoint) != w->dentry) {
		next_candidate(w);
		return FIND_MOUNT;
	}

	w->mount = child;
	return enter_dentry(w, FIELD(COPIED, child->mnt.mnt_root));
}

/* Returns whether the walk continues. This function and the next are global, so that the verifier
 * checks each of them once, and not for every step. */
__noinline int walk_step(void)
{
	struct walk *w = this_walk();

	if (!w || !w->budget)
		return 0;
	w->budget--;

	if (w->state == BEGIN_NAME)
		w->state = begin_name(w);
	else if (w->state == FIND_CHILD)
		w->state = find_child(w);
	else if (w->state == FIND_MOUNT)
		w->state = find_mount(w);
	else
		return 0;
	return 1;
}

__noinline int walk_batch(void)
{
#pragma clang loop unroll(disable)
	for (u32 i = 0; i < WALK_BATCH; i++) {
		if (!walk_step())
			return 0;
	}
	return 1;
}

/* Whether the current thread's path certainly leads to a file outside of proc and the cgroup file
 * systems. The file need not exist. The last two arguments are the kernel addresses of the path and of
 * its last element. A relative path begins at the file descriptor in the first argument. */
__noinline int is_ordinary_file(s32 directory, u64 path, u64 file_name)
{
	struct task_struct___walk *task = (void *)bpf_get_current_task();
	struct fs_struct *fs = FIELD(COPIED, task->fs);
	struct walk *w = this_walk();
	u64 now = bpf_ktime_get_ns();
	struct path *start;

	if (!w)
		return 0;
	if (now - w->refilled_at >= WALK_REFILL) {
		w->refilled_at = now;
		w->budget = WALK_BATCH * WALK_BATCH;
	}

	if (char_at((void *)path) == '/')
		start = &fs->root;
	else if (directory == AT_FDCWD)
		start = &fs->pwd;
	else
		start = &file_of((void *)task, directory)->f_path;

	w->rest = (void *)path;
	w->file_name = (void *)file_name;
	w->root = FIELD(COPIED, fs->root.dentry);
	w->dentry = FIELD(COPIED, start->dentry);
	w->mount = (void *)FIELD(COPIED, ((struct path___walk *)start)->mnt) - core_field_offset(w->mount->mnt);
	w->state = BEGIN_NAME;

#pragma clang loop unroll(disable)
	for (u32 i = 0; i < WALK_BATCH; i++) {
		if (!walk_batch())
			break;
	}
	return w->state == ORDINARY;
}
