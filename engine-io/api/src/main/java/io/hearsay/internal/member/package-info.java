/** Snapshots of cluster members, and the view that turns them into membership events. */
package io.hearsay.internal.member;
