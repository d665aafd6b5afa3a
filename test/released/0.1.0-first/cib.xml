<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="34" num_updates="0" admin_epoch="0" cib-last-written="Sun Dec 20 13:34:38 2026">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-maintenance-mode" name="maintenance-mode" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="1"/>
        </instance_attributes>
        <utilization id="nodes-1-utilization">
          <nvpair id="nodes-1-utilization-memory" name="memory" value="4096"/>
        </utilization>
      </node>
      <node id="2" uname="beta"/>
    </nodes>
    <resources>
      <group id="web-group">
        <primitive id="web-ip" class="ocf" type="dummy" provider="geobooth">
          <instance_attributes id="web-ip-instance_attributes">
            <nvpair id="web-ip-instance_attributes-state" name="state" value="/tmp/web-ip"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="10s" id="web-ip-monitor-interval-10s"/>
            <op name="start" interval="0s" timeout="20s" id="web-ip-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="web-ip-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="web-server" class="ocf" type="dummy" provider="geobooth">
          <instance_attributes id="web-server-instance_attributes">
            <nvpair id="web-server-instance_attributes-state" name="state" value="/tmp/web-server"/>
          </instance_attributes>
          <meta_attributes id="web-server-meta_attributes">
            <nvpair id="web-server-meta_attributes-priority" name="priority" value="5"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="web-server-monitor-interval-10s"/>
            <op name="start" interval="0s" timeout="20s" id="web-server-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="web-server-stop-interval-0s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="web" class="ocf" type="dummy" provider="geobooth">
        <instance_attributes id="web-instance_attributes">
          <nvpair id="web-instance_attributes-state" name="state" value="/tmp/web"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="web-monitor-interval-60s"/>
          <op name="start" interval="0s" timeout="20s" id="web-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="web-stop-interval-0s"/>
        </operations>
        <utilization id="web-utilization">
          <nvpair id="web-utilization-memory" name="memory" value="512"/>
        </utilization>
      </primitive>
      <primitive id="db" class="ocf" type="dummy" provider="geobooth">
        <meta_attributes id="db-meta_attributes">
          <nvpair id="db-meta_attributes-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="db-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="db-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="db-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="mail" class="ocf" type="dummy" provider="geobooth">
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="mail-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="mail-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="mail-stop-interval-0s"/>
        </operations>
      </primitive>
      <clone id="ping-clone">
        <primitive id="ping" class="ocf" type="dummy" provider="geobooth">
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="ping-monitor-interval-10s"/>
            <op name="start" interval="0s" timeout="20s" id="ping-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="ping-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="ping-clone-meta_attributes">
          <nvpair id="ping-clone-meta_attributes-interleave" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
      <clone id="drbd-clone">
        <primitive id="drbd" class="ocf" type="dummy" provider="geobooth">
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="drbd-monitor-interval-10s"/>
            <op name="start" interval="0s" timeout="20s" id="drbd-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="drbd-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="drbd-clone-meta_attributes">
          <nvpair id="drbd-clone-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="drbd-clone-meta_attributes-promoted-max" name="promoted-max" value="1"/>
        </meta_attributes>
      </clone>
      <primitive id="log" class="ocf" type="dummy" provider="geobooth">
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="log-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="log-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="log-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="fence-alpha" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-alpha-instance_attributes">
          <nvpair id="fence-alpha-instance_attributes-ip" name="ip" value="192.0.2.5"/>
          <nvpair id="fence-alpha-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="alpha"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="fence-alpha-monitor-interval-60s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket loss-policy="stop" ticket="ticket-a" rsc="web-group" id="ticket-ticket-a-web-group"/>
      <rsc_ticket ticket="ticket-b" loss-policy="demote" id="ticket_set_dbml">
        <resource_set id="ticket_set_dbml_set">
          <resource_ref id="db"/>
          <resource_ref id="mail"/>
        </resource_set>
      </rsc_ticket>
      <rsc_location id="web-here" rsc="web-group" node="alpha" score="100"/>
      <rsc_location id="location-web-alpha-50" rsc="web" node="alpha" score="50"/>
      <rsc_location id="location-mail" rsc="mail">
        <rule id="mail-rule" score="50">
          <expression id="mail-rule-expr" operation="gt" attribute="pingd" value="100"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-db-beta--INFINITY" rsc="db" node="beta" score="-INFINITY"/>
      <rsc_order first="web" then="mail" kind="Optional" first-action="start" then-action="start" id="order-web-mail-Optional"/>
      <rsc_order kind="Mandatory" id="order_set_wbdbml">
        <resource_set id="order_set_wbdbml_set">
          <resource_ref id="web"/>
          <resource_ref id="db"/>
        </resource_set>
        <resource_set id="order_set_wbdbml_set-1">
          <resource_ref id="mail"/>
        </resource_set>
      </rsc_order>
      <rsc_colocation rsc="web" with-rsc="mail" score="10" id="colocation-web-mail-10"/>
      <rsc_colocation id="colocation_set_wbdb" score="20">
        <resource_set id="colocation_set_wbdb_set">
          <resource_ref id="web"/>
          <resource_ref id="db"/>
        </resource_set>
      </rsc_colocation>
      <rsc_location id="cli-ban-log-on-beta" rsc="log" role="Started" node="beta" score="-INFINITY"/>
    </constraints>
    <fencing-topology>
      <fencing-level index="1" devices="fence-alpha" target="alpha" id="fl-alpha-1"/>
    </fencing-topology>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
      <meta_attributes id="second" score="5">
        <nvpair id="second-priority" name="priority" value="1"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op_defaults-meta_attributes">
        <nvpair id="op_defaults-meta_attributes-timeout" name="timeout" value="90s"/>
      </meta_attributes>
      <meta_attributes id="third">
        <rule id="third-rule" boolean-op="and" score="INFINITY">
          <rsc_expression id="third-rule-rsc-ocf-geobooth-dummy" class="ocf" provider="geobooth" type="dummy"/>
        </rule>
        <nvpair id="third-interval" name="interval" value="30s"/>
      </meta_attributes>
    </op_defaults>
    <tags>
      <tag id="all-web">
        <obj_ref id="web"/>
        <obj_ref id="web-ip"/>
      </tag>
    </tags>
    <alerts>
      <alert id="ops" path="/usr/local/bin/tell-ops" description="tell">
        <meta_attributes id="ops-meta_attributes">
          <nvpair id="ops-meta_attributes-timeout" name="timeout" value="10s"/>
        </meta_attributes>
        <instance_attributes id="ops-instance_attributes">
          <nvpair id="ops-instance_attributes-level" name="level" value="1"/>
        </instance_attributes>
        <recipient id="ops-recipient" value="ops@example.com"/>
      </alert>
    </alerts>
  </configuration>
  <status/>
</cib>
