/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_OVERVIEW_H
#define CORE_NETPOL_OVERVIEW_H
/* An introduction to the policy engine. This header declares nothing.
 *
 * Purpose
 * =======
 *
 * The engine compiles NetworkPolicies and ClusterNetworkPolicies into elements of nftables sets,
 * for the pods of one node. The nftables rules are fixed, and only look packets up in these sets.
 * So a verdict takes a bounded number of hash lookups, and needs no running agent. When a Pod or a
 * policy changes, the engine computes only the elements that the change affects.
 *
 * The engine makes no system calls. The agent passes it the events of the API server
 * (core/netpol/netpol.h), and applies the changes that it asks for (core/netpol/sync.h).
 * docs/design/policy.md gives the reasons for this design.
 *
 *
 * Terms
 * =====
 *
 * local pod   A pod on this node. A node enforces only the policies of its local pods.
 *
 * peer        The other end of a local pod's connection: any pod, or any other address. An entry
 *             of a rule's `from` or `to` (struct netpol_peer) describes a group of peers.
 *
 * store       The agent's copy of the watched API objects, which are called items (store.h).
 *
 * profile     The namespace, labels and named ports of a pod. Replicas share one profile.
 *
 * snapshot    The local pods with their addresses and the policies that select them, as they were
 *             when an update began (local_pods.h).
 *
 * matcher     A test that a rule applies to a peer (matchers.h). All selectors of a rule form one
 *             matcher, all its ipBlocks another, and each named egress port one more. A peer
 *             passes or fails a matcher. Rules with the same test share a matcher.
 *
 * class       The peers that pass exactly the same matchers, so that this node's policies cannot
 *             tell them apart (classes.h). Its number is a hash of these matchers. The number 0,
 *             CLASSES_ANY, stands for all peers.
 *
 * member      A pod address or an ipBlock prefix in a class. Each member is one element of a map
 *             from addresses to class numbers (members.h).
 *
 * cell        A set element that allows one local pod to talk with one class, in one direction,
 *             on some ports (cells.h). No element denies: a packet without a cell is dropped.
 *
 * op, plan    An op adds, changes or deletes one element in the kernel. A plan is a list of ops
 *             (elements.h).
 *
 * update      One run of the engine, from a batch of changes to the ops for them (engine.h). It
 *             runs in slices, between which the agent handles other events (work.h).
 *
 * tier        Admin or Baseline: ClusterNetworkPolicies before or after NetworkPolicies (tiers.h).
 *
 * planner     The agent's reconciler of all kernel objects (core/planner). It drives this module.
 *
 * Classes keep the sets small. For P local pods that admit N peers, the kernel needs N members and
 * P cells instead of P * N elements, and a new replica of a peer adds only one member.
 *
 *
 * One policy, from YAML to nftables
 * =================================
 *
 * The namespace shop has four pods:
 *
 *     a1   app=db      10.244.1.2   on this node
 *     b1   app=web     10.244.2.2   on another node
 *     b2   app=web     10.244.2.3   on another node
 *     b3   app=batch   10.244.2.4   on another node
 *
 * It gets this policy:
 *
 *     apiVersion: networking.k8s.io/v1
 *     kind: NetworkPolicy
 *     metadata: {name: db, namespace: shop}
 *     spec:
 *       podSelector: {matchLabels: {app: db}}
 *       ingress:
 *       - from:
 *         - podSelector: {matchLabels: {app: web}}
 *         - ipBlock: {cidr: 172.16.0.0/15}
 *         ports: [{port: 5432}]
 *
 * 1. Store. wire/kube/netpol.c decodes it into a struct netpol_policy (model/netpol/netpol.h) with
 *    one ingress rule, which has two peers and one port. netpol_learn() puts it into the store, and
 *    requests an update.
 *
 * 2. Selection. judge_pod() finds that the policy selects a1, and isolates it for ingress. The rule
 *    selects pods of shop, so scope_require() makes the agent watch the Pods of that namespace.
 *    Until they are listed, a1 keeps its earlier policies.
 *
 * 3. Matchers. matchers_use_rule() creates two of them:
 *
 *        S   the peer is a pod in shop with the label app=web
 *        B   the peer's address is in 172.16.0.0/15
 *
 *    The kernel has a map only for every fourth prefix length, so blocks_next() splits the /15 into
 *    two /16 prefixes.
 *
 * 4. Classes. members_update() tests the pods and the prefixes against the matchers:
 *
 *        member                           passes    class
 *        10.244.2.2, 10.244.2.3           S         fab:9af8
 *        172.16.0.0/16, 172.17.0.0/16     B         83fe:d057
 *
 *    a1 and b3 pass no matcher, so they are in no class. A pod with app=web and an address inside
 *    the block would pass both matchers, and form a third class.
 *
 * 5. Cells. cells_write() goes through the rules of a1. It writes a cell for each port of the rule
 *    and each class that passes one of the rule's matchers. It also marks a1 as isolated.
 *
 * 6. Kernel. elements_plan() returns the ops for the elements that the kernel lacks.
 *
 * Now `nft list table ip loden_policy` begins with these sets. nft prints a class number like a tc
 * class id, and 0 as "none". The comments are added here.
 *
 *     set in_ports_1 {                                    # cells for single ports
 *         type ipv4_addr . classid . inet_proto . inet_service
 *         elements = { 10.244.1.2 . fab:9af8 . tcp . 5432,
 *                      10.244.1.2 . 83fe:d057 . tcp . 5432 }
 *     }
 *     set out_all {                                       # a1 may send to all peers
 *         type ipv4_addr . classid
 *         elements = { 10.244.1.2 . none }
 *     }
 *     map peers01_len32 {                                 # members that are addresses
 *         type ipv4_addr : classid
 *         elements = { 10.244.2.2 : fab:9af8, 10.244.2.3 : fab:9af8 }
 *     }
 *     map peers05_len16 {                                 # members that are /16 prefixes
 *         type ipv4_addr : classid
 *         elements = { 172.16.0.0 : 83fe:d057, 172.17.0.0 : 83fe:d057 }
 *     }
 *     set selected_in {                                   # pods isolated for ingress
 *         type ipv4_addr
 *         elements = { 10.244.1.2 }
 *     }
 *
 * The first packet of a connection to a1 meets these rules; "..." stands for others (tables.h).
 * The packet's priority field serves as a variable that holds the peer's class.
 *
 *     chain verdict {
 *         ...
 *         ip daddr @selected_in jump in
 *     }
 *     chain in {
 *         ...
 *         meta priority set none
 *         meta priority set ip saddr map @peers01_len32
 *         ip daddr . meta priority @in_all goto allowed
 *         ip daddr . meta priority . meta l4proto . th dport @in_ports_1 goto allowed
 *         ...
 *         jump source_second_class
 *         ip daddr . meta priority @in_all goto allowed
 *         ip daddr . meta priority . meta l4proto . th dport @in_ports_1 goto allowed
 *         ...
 *         goto in_denied
 *     }
 *
 * A packet from b1 to port 5432 gets the class fab:9af8, and finds its cell at the first attempt.
 * One from 172.17.0.9 gets 83fe:d057 in source_second_class, which looks up the longest prefix, and
 * finds its cell at the second attempt. One from b3 gets no class, finds no cell, and is dropped.
 *
 *
 * When a Pod's label changes
 * ==========================
 *
 * The watch event reaches netpol_learn(). The store gives the Pod another profile, and
 * core/netpol/netpol.c:item_changed records what the next update must do. The changes below are
 * those that `nft monitor` shows for the example.
 *
 * A Pod of another node matters only as a peer, and only if its namespace is watched. Its addresses
 * go into the engine's `todo`. The update keeps the snapshot and the matchers, and begins at the
 * phase ENGINE_CLASSIFY, where core/netpol/members.c:examine computes the class of each address.
 *
 *   - If the class stays the same, as when b3 gets a label that no rule mentions, nothing changes.
 *
 *   - If the class changes, so does the member. When b3 gets app=web, that is the only op:
 *
 *         add element ip loden_policy peers01_len32 { 10.244.2.4 : fab:9af8 }
 *
 *   - If a class gains its first member or loses its last one, ENGINE_ADD_CELLS also adds or
 *     removes the cells of that class, for all local pods. When b1 is the last pod with app=web,
 *     and loses the label:
 *
 *         delete element ip loden_policy peers01_len32 { 10.244.2.2 : fab:9af8 }
 *         delete element ip loden_policy in_ports_1 { 10.244.1.2 . fab:9af8 . tcp . 5432 }
 *
 * A local Pod is a peer, too, and is classified in the same way. But its labels also decide which
 * policies select it. So the update takes a new snapshot, and runs all phases from ENGINE_SELECT.
 *
 *   - If the same policies select the pod, it keeps its cells.
 *
 *   - Otherwise the engine removes its cells, releases the matchers of its old rules, acquires
 *     those of its new rules, classifies the peers that new or unused matchers affect, and writes
 *     the new cells. Only the difference reaches the kernel. When a1 loses app=db, it gets a cell
 *     for all peers in in_all, and leaves selected_in. No rule uses S and B any more, so all
 *     members are deleted, and then the two old cells. a1 also leaves the bridge table's sets of
 *     isolated pods, and loses its liveness route.
 *
 * When the labels of a Namespace change, the policies of all local pods are selected again. If the
 * store has pods of that namespace, all watched pods are classified again, too.
 *
 * The sets decide only about new connections. So after an update that has changed the kernel, the
 * agent judges the established ones again, and ends those that are now denied
 * (agent/netpol/recheck.h).
 *
 *
 * Adding a kind of peer
 * =====================
 *
 * The function to change is core/netpol/judge.c:judge_matches. It decides whether a struct
 * netpol_peer matches a pod or a Node, both for the engine's matchers and for the verdicts of the
 * log and the commands. Classes, cells and the nftables rules need no change. The peer `nodes` of
 * ClusterNetworkPolicies is an example: search for `of_nodes`. These places support the new test:
 *
 *   - model/netpol/netpol.h:netpol_peer gets the new field. wire/kube/netpol.c:read_peer or
 *     wire/kube/netpol_cluster.c:read_peer fills it in. Set `pods`, at least to "": the matchers
 *     ignore a peer that has neither `pods` nor a block. A ClusterNetworkPolicy's decoder also
 *     sets `needs_pods`, and `selects_pods` if a Deny must cover pods that are still unknown.
 *
 *   - core/netpol/matchers.c:begin_trial gives judge_matches() only the facts that today's peers
 *     need. core/netpol/judge.c:gap_to explains a denial, and reads the selectors itself.
 *
 *   - core/netpol/copy.c:hash_peer must hash the field, or different rules would share a matcher.
 *     If the field is a pointer, peers_bytes() and put_peers() there must measure and copy it.
 *     (`of_nodes` needs no hash: only such a peer has neither `namespaces` nor a namespace.)
 *
 *   - core/netpol/matchers.c:label_of files the peer in an index, under the namespace and one label
 *     that it requires. It must not require more than judge_matches() does.
 *
 *   - core/netpol/scope.c:require_rule decides which Pods must be watched for the peer.
 *
 *   - Results are cached for each profile. So if the test reads another property of a pod, add that
 *     to model/netpol/netpol.h:netpol_profile, to the store, and to the saved state
 *     (wire/netpol_file.h).
 *
 *   - tests/quick/model/policies.c compares the engine with a naive evaluator on random policies.
 *     Add the new kind to both, in tests/quick/model/policy_world.c.
 *
 * A peer that is only a fixed list of addresses needs none of this. Decode it into blocks, as
 * wire/kube/netpol_cluster.c:read_networks does.
 */

#endif
