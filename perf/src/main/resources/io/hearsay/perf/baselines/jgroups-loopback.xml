<!-- The standard JGroups UDP stack (udp.xml and udp-default.xml) with two changes. First, traffic stays on loopback:
     the stack uses unicast and in-process discovery, and diagnostics are disabled. Second, the bundler queue is large
     enough for all messages that flow control permits. The default queue drops messages, which are retransmitted after
     half a second, and that reduces the maximum throughput by a factor of 100. -->
<config xmlns="urn:org:jgroups"
        xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xsi:schemaLocation="urn:org:jgroups http://www.jgroups.org/schema/jgroups.xsd">
    <UDP bind_addr="127.0.0.1"
         ip_mcast="false"
         diag.enabled="false"
         bundler_type="pd"
         bundler.max_size="64K"
         bundler.capacity="128k"
         bundler.use_single_sender_thread="true"
         bundler.use_ringbuffer="true"
         message_processing_policy="max"
         thread_pool.min_threads="0"
         thread_pool.max_threads="200"
         thread_pool.keep_alive_time="60s"
         use_virtual_threads="true"/>
    <RED/>
    <LOCAL_PING/>
    <MERGE3 max_interval="30s" min_interval="10s"/>
    <FD_SOCK2/>
    <FD_ALL3/>
    <VERIFY_SUSPECT2 timeout="1.5s"/>
    <BARRIER/>
    <pbcast.NAKACK2 xmit_interval="0.5s"/>
    <UNICAST3 xmit_interval="0.5s"/>
    <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/>
    <pbcast.GMS print_local_addr="false" join_timeout="1s"/>
    <MFC max_credits="4M" min_threshold="0.4"/>
    <UFC max_credits="4M" min_threshold="0.4"/>
    <FRAG2 frag_size="60K"/>
    <pbcast.STATE_TRANSFER/>
</config>
