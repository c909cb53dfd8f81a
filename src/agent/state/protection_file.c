/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/state/protection_file.h"

#include "agent/kube/policy_settings.h"
#include "base/log.h"
#include "core/netpol/netpol.h"
#include "os/file.h"

static void save(const struct protections *p, const struct opts *o)
{
	char path[FILE_PATH_SIZE], text[PROTECTIONS_TEXT_SIZE] = "";
	struct err err;

	protections_format(p, &TEXT(text));
	if (file_replace(file_in_dir(o->state_dir, PROTECTION_FILE_NAME, path), text, &err) < 0)
		log_warn("protection.unsaved", "why=\"%s\"", err.text);
}

struct protections protection_file_load(const struct opts *o, uint64_t now_ms)
{
	char path[FILE_PATH_SIZE], text[PROTECTIONS_TEXT_SIZE] = "";
	struct protection_settings saved = {0};
	enum netpol_mode mode, cluster_mode;
	struct protections p;

	(void)file_read(file_in_dir(o->state_dir, PROTECTION_FILE_NAME, path), text, sizeof(text),
			NULL);
	p = protections_parse(text, now_ms);
	/* The last agent may have had an earlier version, which saves only the modes. */
	kube_policy_settings_saved_modes(o, &mode, &cluster_mode);
	protections_of_modes(mode, cluster_mode, &saved);
	saved.known = saved.on;
	if (o->kube_subnet_mgr && protections_update(&p, saved, now_ms))
		save(&p, o);
	return p;
}

static struct protection_settings current_settings(struct planner *pl)
{
	const struct netpol *np = planner_netpol(pl);
	struct protection_settings s = {0};

	if (planner_config(pl))
		protections_of_network(planner_config(pl), &s);
	/* The configuration of the saved state may be outdated, so it proves no end. */
	if (!planner_backend_stays(pl))
		s.known = s.on;
	if (np->has_mode)
		protections_of_modes(np->mode, np->cluster_mode, &s);
	return s;
}

bool protection_file_follow(struct protections *p, const struct opts *o, struct planner *pl,
			    uint64_t now_ms)
{
	const unsigned had_ended = p->ended;
	char ended[CONDITION_TEXT_SIZE] = "";

	if (!protections_update(p, current_settings(pl), now_ms))
		return false;
	save(p, o);
	protections_describe(p->ended & ~had_ended, &TEXT(ended));
	if (ended[0])
		log_warn("protection.ended", "what=\"%s\"", ended);
	return p->ended != had_ended;
}
