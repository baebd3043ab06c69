<?xml version="1.0" encoding="UTF-8"?>
<!-- The file operations of this module. pom.xml calls the targets. -->
<project name="store-dist">
  <property name="module" location="${basedir}"/>
  <property name="build" location="${project.build.directory}"/>
  <property name="checkout" location="${module}/.."/>
  <property name="layout" location="${build}/store"/>

  <!-- The unpacked installation. It holds the jars that the modules have collected, so it is the same code as in a checkout. -->
  <target name="layout">
    <property name="staged" location="${build}/staged"/>
    <delete dir="${staged}"/>
    <!-- Packages of an earlier build must not be mistaken for packages of this one. -->
    <delete dir="${build}/packages"/>
    <copy todir="${staged}">
      <fileset dir="${module}/src/layout"/>
      <fileset dir="${checkout}" includes="bin/store,LICENSE,NOTICE"/>
    </copy>
    <copy todir="${staged}/conf">
      <fileset dir="${checkout}/deploy" includes="systemd/*,prometheus/*,grafana/*,helm/**" excludes="**/*-test.yml"/>
    </copy>
    <exec executable="bash" failonerror="true">
      <arg file="${module}/src/build/collect-jars.sh"/>
      <arg file="${checkout}"/>
      <arg file="${staged}/lib"/>
    </exec>
    <java sourcefile="${module}/src/build/InflateJars.java" fork="true" failonerror="true">
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
      <arg value="${staged}/lib/kubernetes/*"/>
      <arg value="${staged}/lib/cli-templates/*"/>
      <arg value="${staged}/lib/cli-certificates/*"/>
      <arg value="${staged}/lib/server/{armeria,bcprov,jackson-databind,ratis-thirdparty,s3,tink}-*"/>
    </java>
    <chmod dir="${staged}/bin" includes="*" perm="755"/>

    <!-- The launcher uses a class archive only with the build that it was made from. -->
    <checksum algorithm="SHA-256" totalproperty="build.id" todir="${build}/checksums" forceoverwrite="true">
      <fileset dir="${staged}/lib" includes="*/store-*.jar"/>
    </checksum>
    <echo file="${staged}/lib/build-id" message="${build.id}&#10;"/>

    <!-- An unchanged layout is not touched. It keeps its class archives, and tests can run it during the build. -->
    <exec executable="bash" dir="${build}" failonerror="true">
      <arg value="-c"/>
      <arg value="if diff -rq -x 'classes-*' staged store >/dev/null 2>&amp;1; then rm -rf staged; else rm -rf store &amp;&amp; mv staged store; fi"/>
    </exec>
    <!-- bin/build compares the sources with the time of this file. -->
    <touch file="${layout}/lib/build-id"/>
  </target>

  <!-- The files that only the packages contain: man pages, completion, license notices, and the Debian package's own files. -->
  <target name="documents" depends="manual,licenses,debian"/>

  <target name="manual">
    <copy file="${module}/src/man/store-backup.1" todir="${layout}/share/man/man1"/>
    <mkdir dir="${layout}/share/bash-completion/completions"/>
    <macrodef name="generate">
      <attribute name="main"/>
      <attribute name="arguments"/>
      <attribute name="output"/>
      <sequential>
        <java classname="@{main}" output="@{output}" logError="true" fork="true" failonerror="true">
          <jvmarg value="-XX:TieredStopAtLevel=1"/>
          <arg line="@{arguments}"/>
          <classpath>
            <fileset dir="${layout}/lib" includes="cli*/*.jar"/>
          </classpath>
        </java>
      </sequential>
    </macrodef>
    <generate main="dev.store.cli.ManPage" arguments="${project.version} ${project.build.outputTimestamp}"
              output="${layout}/share/man/man1/store.1"/>
    <generate main="dev.store.cli.Store" arguments="completion bash" output="${layout}/share/bash-completion/completions/store"/>
  </target>

  <target name="licenses">
    <xslt in="${build}/sbom.xml" style="${module}/src/build/third-party.xsl" out="${layout}/licenses/THIRD-PARTY.txt"/>
    <copy file="${build}/sbom.json" tofile="${layout}/licenses/sbom.cdx.json"/>
    <copy file="${checkout}/LICENSE" tofile="${layout}/licenses/Apache-2.0.txt"/>
    <!-- The license texts of libraries whose jars do not contain them. -->
    <copy todir="${layout}/licenses">
      <fileset dir="${module}/src/licenses"/>
    </copy>
    <java sourcefile="${module}/src/build/ExtractNotices.java" fork="true" failonerror="true">
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
      <arg file="${layout}/lib"/>
      <arg file="${layout}/licenses"/>
    </java>
    <copy file="${build}/sbom.json" tofile="${packages}/store-${project.version}.cdx.json"/>
    <copy file="${layout}/licenses/THIRD-PARTY.txt" tofile="${packages}/store-${project.version}-THIRD-PARTY.txt"/>
  </target>

  <target name="debian">
    <property name="debian" location="${build}/debian"/>
    <delete dir="${debian}"/>
    <copy todir="${debian}/systemd" encoding="UTF-8">
      <fileset dir="${layout}/conf/systemd"/>
      <filterchain>
        <replacestring from="/opt/store/bin/" to="/usr/bin/"/>
      </filterchain>
    </copy>
    <mkdir dir="${debian}/man"/>
    <gzip src="${layout}/share/man/man1/store.1" destfile="${debian}/man/store.1.gz"/>
    <gzip src="${layout}/share/man/man1/store-backup.1" destfile="${debian}/man/store-backup.1.gz"/>
    <mkdir dir="${debian}/doc"/>
    <gzip src="${checkout}/CHANGELOG.md" destfile="${debian}/doc/changelog.gz"/>
    <copy file="${module}/src/deb/copyright" todir="${debian}/doc"/>
    <copy file="${module}/src/deb/lintian-overrides" tofile="${debian}/share/lintian/overrides/store"/>
    <copy file="${layout}/share/bash-completion/completions/store" todir="${debian}/share/bash-completion/completions"
          encoding="UTF-8">
      <filterchain>
        <!-- The file is sourced, so it has no #! line. -->
        <headfilter skip="1" lines="-1"/>
      </filterchain>
    </copy>
  </target>
</project>
